# Let each shard poll its queue up to 500 times a second instead of 20. The delay between consecutive steps drops from 50 ms to a
# few milliseconds.
history.transferProcessorMaxPollRPS:
  - value: 500
    constraints: {}
# Temporal's servers also use TLS with client certificates to discover one another.
system.enableRingpopTLS:
  - value: true
    constraints: {}
