# Stands in for the published debian image in deploy/three/postgres/Dockerfile. apt uses the package sources of the build machine.
FROM cke.lab/system
RUN mkdir -p -m 1777 /tmp /var/tmp && mkdir -p /run /var/cache/apt/archives/partial /var/lib/apt/lists/partial /var/log/apt
CMD ["bash"]
