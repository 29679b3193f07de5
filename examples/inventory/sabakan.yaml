# A template for a cluster whose machines come from sabakan. Apply it with: cke-client inventory set sabakan.yaml
# All fields except `inventory` and `nodes` are the same as in cluster.yaml.
name: production
service_subnet: 10.96.0.0/16
taint_control_plane: true

inventory:
  sabakan:
    url: https://10.20.0.5:10443

constraints:
  # This many machines become control planes, in separate racks if possible.
  control_plane_count: 3
  # The percentage of all machines that must remain workers. A change that would leave fewer workers waits for approval.
  minimum_workers_rate: 60

# One entry for the control planes, and one entry for the workers of each role.
nodes:
  - user: cke
    control_plane: true
    labels: { cke.cybozu.com/role: cs }
  - user: cke
    labels: { cke.cybozu.com/role: cs }
  - user: cke
    labels: { cke.cybozu.com/role: ss }
    taints: [{ key: example.com/dedicated, value: storage, effect: NoSchedule }]
