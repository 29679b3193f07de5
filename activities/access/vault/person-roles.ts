/**
 * The roles of personal logins, from the fewest rights to the most. They determine a person's rights in Vault and in the management
 * etcd (this program's own store).
 */
export const personRoles = ['viewer', 'approver', 'operator', 'administrator'] as const;

export type PersonRole = (typeof personRoles)[number];
