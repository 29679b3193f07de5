import { detectedResolvConfComment, kubeletPaths } from '../../../cluster/components/specs/kubelet-config.ts';

/** Where the file container (the helper that installs files on a node) mounts the node's directories. */
export const hostPrefix = '/host';

/** Directories in which each installed file is a symlink into the published generation. See `publishScript` for these terms. */
const linkedRoots = ['/etc/kubernetes', '/etc/etcd', '/etc/rivers'];

/**
 * In this directory, files are copied from the published generation and renamed into place. Symlinks would not work: container runtimes
 * watch the directory, but don't notice when the target of a link changes.
 */
export const copiedRoot = '/etc/cni/net.d';

export const fileSetRoots = [...linkedRoots, copiedRoot];

/** File inside the container that holds the result of the last check, as lines of `set<TAB>path<TAB>kind of damage`. */
export const damageFile = '/cke/damage';

/** File inside the container. It holds the path of the resolv.conf that lists the node's DNS servers. */
export const resolversFile = '/cke/resolvers';

/**
 * File in which systemd-resolved lists the node's DNS servers. On a node with systemd-resolved, /etc/resolv.conf lists only 127.0.0.53,
 * which pods can't reach.
 */
const systemdResolvConfPath = '/run/systemd/resolve/resolv.conf';

const kubeletConfiguration = kubeletPaths.configuration.replace('/etc/kubernetes/', '');

/** Exit code of the script when it succeeded, but installed files are damaged. */
export const damagedExitCode = 3;

/** File inside the container that lists file operations, as lines of `verb<TAB>path<TAB>path`. The script executes them once. */
export const operationsFile = '/cke/operations';

/**
 * The script of the file container. It executes the lines of `operationsFile`, then publishes every pending generation. The text is
 * constant, and contains nothing from a declaration.
 *
 * A set is a group of files that are installed together, such as the files of one component. A generation is one version of a set, stored
 * in a directory below ROOT/.sets/SET. Besides its files, a generation contains `.sums` and `.paths`. `.sums` has the checksums of all
 * files, so that an upload that was cut off, or damaged by a power failure, is never published. `.paths` has one line per file: the path
 * at which programs read the file, and the target of the symlink at that path.
 *
 * Once a generation is on disk, one rename of the symlink `..data` publishes it. The current and the previous generation are kept; older
 * generations are deleted. The script also touches the previous generation's files, so that programs reload their certificates. (A
 * program's file watcher follows the symlinks, so it watches those old files and would otherwise see no change.)
 *
 * `.epoch` holds the cluster name and the epoch (sequence number) of the operation that published a generation. An older operation of the
 * same cluster can neither replace nor remove that generation.
 *
 * When a check is requested, the script only checks, and publishes nothing. Other runs end with a check only if the last check is over ten
 * minutes old. A check verifies the published files: their checksums, their symlinks, and the modes and owners listed in `.modes`. It also
 * verifies that `resolvConf` in the kubelet's configuration points to the file that lists the node's DNS servers.
 */
export const publishScript = `set -u
failed=0
checking=no
mkdir -p ${damageFile.slice(0, damageFile.lastIndexOf('/'))}
fail() { echo "$*"; failed=1; }

# Docker gives containers on the host's network a copy of the node's file at each start.
resolvers=/etc/resolv.conf
[ "$(sed -n 's/^nameserver[[:space:]]*\\([^[:space:]]*\\).*/\\1/p' </etc/resolv.conf)" != 127.0.0.53 ] || resolvers=${systemdResolvConfPath}
echo "$resolvers" >${resolversFile}

operate() {
  case "$2$3" in *..*) fail "refused: $*"; return ;; esac
  case "$1" in
    rename)
      if [ ! -e "$2" ] && [ -e "$3" ]; then return; fi
      if [ -e "$3" ]; then fail "$3 exists"; return; fi
      mkdir -p "\${3%/*}" && mv -T "$2" "$3" && sync "\${2%/*}" "\${3%/*}" || fail "$2 could not be renamed" ;;
    withdraw-sets) withdraw_sets "$2" "$3" && rm -f ${damageFile} ;;
    check) checking=yes ;;
    remove-tree) rm -rf "$2" || fail "$2 could not be removed" ;;
    *) fail "unknown operation $1" ;;
  esac
}

link() {
  [ "$1" -ef "$2" ] && [ -L "$1" ] && return
  mkdir -p "\${1%/*}" && ln -sfn "$3" "$1.next~" && mv -T "$1.next~" "$1" || fail "$1 could not be linked"
}

withdraw() {
  case "$1" in ${hostPrefix}${copiedRoot}/*) rm -f "$1"; return ;; esac
  if [ "$(readlink "$1")" = "$2" ]; then rm -f "$1"; fi
}

outdated() {
  [ -f "$1/..data/.epoch" ] || return 1
  read -r cluster epoch <"$1/..data/.epoch"
  [ "$cluster" = "\${2% *}" ] && [ "$epoch" -gt "\${2#* }" ]
}

withdraw_sets() {
  for set in "$1"/.sets/*; do
    [ -d "$set" ] || continue
    if outdated "$set" "$2"; then fail "$set is that of a newer operation"; continue; fi
    if [ -f "$set/..data/.paths" ]; then
      while read -r path target; do withdraw "$1/$path" "$target"; done <"$set/..data/.paths"
    fi
    rm -rf "$set" || fail "$set could not be removed"
  done
  find "$1" -mindepth 1 -type d -empty -delete
}

copy() {
  temporary="\${1%/*}/.\${1##*/}.next~"
  cp -p "$2" "$temporary" && mv -T "$temporary" "$1" || fail "$1 could not be copied"
}

publish() {
  root=$1 set=$2
  next=$(cat "$set/..pending")
  previous=$(readlink "$set/..data")
  case "$next" in ..gen-*/* | ..gen-) fail "$set: $next is no generation"; return ;; ..gen-*) ;; *) fail "$set: $next is no generation"; return ;; esac
  if ! (cd "$set/$next" && sha256sum -c .sums) >/dev/null 2>&1; then fail "$set/$next is damaged"; return; fi
  if outdated "$set" "$(cat "$set/$next/.epoch")"; then
    rm -rf "$set/..pending" "$set/$next"
    fail "$set is that of a newer operation"
    return
  fi
  find "$set/$next" -exec sync {} + || sync
  if ! { ln -sfn "$next" "$set/..data.next" && mv -T "$set/..data.next" "$set/..data"; }; then fail "$set could not be switched"; return; fi
  while read -r path target; do
    case "$root" in
      ${hostPrefix}${copiedRoot}) copy "$root/$path" "$set/$next/$path" ;;
      *) link "$root/$path" "$set/$next/$path" "$target" ;;
    esac
  done <"$set/$next/.paths"
  if [ -n "$previous" ] && [ -f "$set/$previous/.paths" ]; then
    while read -r path target; do
      [ -e "$set/$next/$path" ] || withdraw "$root/$path" "$target"
    done <"$set/$previous/.paths"
  fi
  sync "$set" "$root"
  rm -f "$set/..pending"
  [ -z "$previous" ] || find "$set/$previous" -type f -exec touch -c {} +
  forget "\${set##*/}"
  for old in "$set"/..gen-*; do
    name=\${old##*/}
    [ "$name" = "$next" ] || [ "$name" = "$previous" ] || rm -rf "$old"
  done
}

forget() {
  [ -s ${damageFile} ] || return
  grep -v "^$1\t" ${damageFile} >${damageFile}.next
  mv ${damageFile}.next ${damageFile}
}

check() {
  root=$1 set=$2 name=\${2##*/}
  cd "$set/..data" || return
  LC_ALL=C sha256sum -c .sums 2>/dev/null | while IFS= read -r line; do
    case "$line" in *': FAILED'*) printf '%s\\t%s\\tcontent\\n' "$name" "\${line%: FAILED*}" ;; esac
  done
  [ ! -f .modes ] || stat -c '%a %u:%g %n' $(cut -d' ' -f3 .modes) 2>/dev/null | grep -vxF -f .modes | while read -r mode owner path; do
    printf '%s\\t%s\\tmode %s, owner %s\\n' "$name" "$path" "$mode" "$owner"
  done
  while read -r path target; do
    [ -L "$root/$path" ] && [ "$root/$path" -ef "$set/..data/$path" ] || printf '%s\\t%s\\tlink\\n' "$name" "$path"
  done <.paths
  [ "$name" != kubelet ] || check_resolvers
}

check_resolvers() {
  case "$(grep '^resolvConf:' ${kubeletConfiguration})" in
    '') named=/etc/resolv.conf ;;
    *'${detectedResolvConfComment}') named=${systemdResolvConfPath} ;;
    *) return ;;
  esac
  [ "$named" = "$resolvers" ] || printf 'kubelet\\t${kubeletConfiguration}\\tresolvers\\n'
}

if [ -f ${operationsFile} ]; then
  while IFS='\t' read -r verb from to; do operate "$verb" "$from" "$to"; done <${operationsFile}
  rm -f ${operationsFile}
fi
for root in ${fileSetRoots.map((root) => hostPrefix + root).join(' ')}; do
  for set in "$root"/.sets/*; do
    if [ $checking = no ] && [ -f "$set/..pending" ]; then publish "$root" "$set"; fi
  done
done
if [ $checking = yes ] || [ -z "$(find ${damageFile} -mmin -10 2>/dev/null)" ]; then
  for root in ${linkedRoots.map((root) => hostPrefix + root).join(' ')}; do
    for set in "$root"/.sets/*; do
      if [ -f "$set/..data/.paths" ]; then check "$root" "$set"; fi
    done
  done >${damageFile}.next
  mv ${damageFile}.next ${damageFile}
fi
if [ $failed = 0 ] && [ -s ${damageFile} ]; then exit ${damagedExitCode}; fi
exit $failed
`;
