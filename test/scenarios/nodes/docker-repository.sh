#!/bin/sh
# Stands in for download.docker.com on a Debian 13 node: builds Docker's packages, and makes them apt's only source. The packages have the
# relations of the real ones, and the file that docker-buildx-plugin shares with Debian's docker-buildx. Their programs are the node's own,
# except for those of containerd 2, which are in the directory $1.
set -eu
containerd2=$1
repository=/srv/docker-repository
mkdir -p $repository
cd $repository

# Starts the package $1 with the programs of the installed packages that follow.
begin() {
  name=$1
  shift
  mkdir -p "$name/DEBIAN"
  [ $# = 0 ] || dpkg-query --listfiles "$@" | grep -E '^/usr/s?bin/' | xargs cp --archive --parents --target-directory "$name"
}

# Builds the package with the version $1. Further control fields come from standard input.
build() {
  {
    printf 'Package: %s\nVersion: %s\nArchitecture: %s\n' "$name" "$1" "$(dpkg --print-architecture)"
    printf 'Maintainer: nobody <nobody@example.com>\nDescription: a stand-in\n'
    cat
  } >"$name/DEBIAN/control"
  dpkg-deb -Znone --root-owner-group --build "$name" "$name.deb" >/dev/null
  cat "$name/DEBIAN/control" >>Packages
  printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$name.deb" "$(stat -c %s "$name.deb")" "$(sha256sum <"$name.deb" | cut -d' ' -f1)" >>Packages
  rm -r "$name"
}

after_installation() {
  printf '#!/bin/sh -e\nPATH=/usr/local/sbin:/usr/local/bin:$PATH\n%s\n' "$1" >"$name/DEBIAN/postinst"
  chmod 755 "$name/DEBIAN/postinst"
}

begin containerd.io containerd runc
cp "$containerd2"/* containerd.io/usr/bin/
mkdir -p containerd.io/etc/containerd containerd.io/usr/share
touch containerd.io/usr/share/containerd.io
echo 'disabled_plugins = ["cri"]' >containerd.io/etc/containerd/config.toml
echo /etc/containerd/config.toml >containerd.io/DEBIAN/conffiles
after_installation 'ctr --namespace k8s.io tasks list >/root/tasks-at-upgrade; systemctl stop docker; systemctl restart containerd'
build 2.1.0-1 <<END
Provides: containerd, runc
Conflicts: containerd, runc
Replaces: containerd, runc
END

begin docker-ce docker.io
after_installation 'systemctl start docker'
build 5:28.0.0-1 <<END
Depends: containerd.io, docker-ce-cli, iptables
Conflicts: docker.io
END

begin docker-ce-cli docker-cli
build 5:28.0.0-1 <<END
Recommends: docker-buildx-plugin
Conflicts: docker.io
END

buildx() {
  begin "$1"
  mkdir -p "$1/usr/libexec/docker/cli-plugins"
  echo "$1" >"$1/usr/libexec/docker/cli-plugins/docker-buildx"
  build 0.13.1-1 </dev/null
}
buildx docker-buildx-plugin

# `apt-get install docker.io` brings docker-buildx along, but the lab installs no recommended packages.
if [ ! -e /usr/libexec/docker/cli-plugins/docker-buildx ]; then
  buildx docker-buildx
  dpkg --install docker-buildx.deb >/dev/null
fi

rm -f /etc/apt/sources.list.d/*
echo "deb [trusted=yes] file:$repository ./" >/etc/apt/sources.list
