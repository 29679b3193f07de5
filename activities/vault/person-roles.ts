/** The roles that a person's own login can have in Vault and the management etcd, from the fewest rights to the most. */
export const personRoles = ['viewer', 'approver', 'operator', 'administrator'] as const;

export type PersonRole = (typeof personRoles)[number];
