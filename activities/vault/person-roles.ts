/**
 * The roles of personal logins, from the fewest rights to the most. They apply in Vault and in the management etcd (this program's own
 * store).
 */
export const personRoles = ['viewer', 'approver', 'operator', 'administrator'] as const;

export type PersonRole = (typeof personRoles)[number];
