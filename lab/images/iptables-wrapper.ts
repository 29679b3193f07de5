/** Path of the iptables wrapper in the images that use it. */
export const iptablesWrapper = '/usr/sbin/iptables-wrapper';

const commands = ['iptables', 'ip6tables'].flatMap((name) => [name, `${name}-save`, `${name}-restore`]);

/**
 * Behaves like the iptables-wrapper in the upstream images. On its first call, it chooses nft or legacy: the variant that the kubelet
 * uses, or else the variant with more rules. The wrapper then points the symlinks of all iptables commands to that variant, and runs the
 * requested command. If the symlinks can't be replaced, the call fails.
 */
export const wrapperScript = `#!/bin/sh
saved() { for family in ip ip6; do "\${family}tables-$1-save" 2>/dev/null; done; }
hinted() { saved "$1" | grep -qE '^:KUBE-(IPTABLES-HINT|KUBELET-CANARY) '; }
rules() { saved "$1" | grep -c '^-'; }
if hinted nft; then variant=nft
elif hinted legacy; then variant=legacy
elif [ "$(rules legacy)" -gt "$(rules nft)" ]; then variant=legacy
else variant=nft
fi
choose() {
  if [ -x /usr/bin/update-alternatives ]; then
    update-alternatives --set iptables "/usr/sbin/iptables-$variant" >/dev/null &&
      update-alternatives --set ip6tables "/usr/sbin/ip6tables-$variant" >/dev/null
  else
    for command in ${commands.join(' ')}; do
      rm -f "/usr/sbin/$command" && ln -s "/usr/sbin/xtables-$variant-multi" "/usr/sbin/$command" || return 1
    done
  fi
}
if choose 2>/dev/null; then exec "$0" "$@"; fi
echo "iptables-wrapper: the links to it can't be replaced" >&2
exec "/usr/sbin/xtables-$variant-multi" "$0" "$@"
`;

/** Shell command that points every iptables command of a Debian root file system to the wrapper. */
export const updateAlternativesCommand = ['iptables', 'ip6tables']
  .map((name) =>
    [
      `update-alternatives --install /usr/sbin/${name} ${name} ${iptablesWrapper} 100`,
      ...['restore', 'save'].map((verb) => `--slave /usr/sbin/${name}-${verb} ${name}-${verb} ${iptablesWrapper}`),
    ].join(' '),
  )
  .join(' && ');

/** Returns a shell command that links every iptables command below `root` to the wrapper. */
export const linkToWrapperCommand = (root: string): string =>
  `for command in ${commands.join(' ')}; do ln -sf ${iptablesWrapper} "${root}/usr/sbin/$command"; done`;
