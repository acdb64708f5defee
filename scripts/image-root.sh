#!/bin/sh
# Creates the file system of the container image: Node with its shared libraries, and the bundled commands.
# Needs strip, from binutils. Run `npm run build` first. Usage, from the repository's root: scripts/image-root.sh DIR
set -eu
root=${1:?"usage: scripts/image-root.sh DIR"}
node=$(PATH="$PWD/node_modules/.bin:$PATH" && command -v node) # the pinned one, however the image is built
mkdir -p "$root/usr/local/bin" "$root/etc" "$root/app" "$root/tmp"
chmod 1777 "$root/tmp"
# Symbols and debug information are a fifth of Node, and most of some machines' C++ library.
strip -o "$root/usr/local/bin/node" "$node"
libc=$(ldd "$node" | grep -o '/[^ ]*/libc\.so\.6')
loader=$(ldd "$node" | awk '$1 ~ /^\// { print $1 }')
mkdir -p "$root${libc%/*}" "$root${loader%/*}"
cp -L "$loader" "$root$loader"
# The image has no ld.so.cache, so every library goes beside libc, even if this machine has it elsewhere.
ldd "$node" | awk '$2 == "=>" { print $3 }' | while read -r library; do
  strip -o "$root${libc%/*}/${library##*/}" "$library"
done
# Before 2.34, glibc loads these libraries only when it resolves a name, and without nsswitch.conf it prefers DNS to /etc/hosts.
for name in libnss_files.so.2 libnss_dns.so.2 libresolv.so.2; do
  library="${libc%/*}/$name"
  if [ -e "$library" ]; then cp -L "$library" "$root$library"; fi
done
echo 'hosts: files dns' > "$root/etc/nsswitch.conf"
printf 'root:x:0:0:root:/:/none\nnonroot:x:65532:65532:nonroot:/:/none\n' > "$root/etc/passwd"
mkdir "$root/app/dist"
cp -r bin package.json LICENSE "$root/app/"
# The image has neither a shell nor /usr/bin/env, so the first line names Node itself.
sed -i '1s|.*|#!/usr/local/bin/node|' "$root/app/bin/stalewatch.js"
chmod a+x "$root/app/bin/stalewatch.js"
ln -sf ../../../app/bin/stalewatch.js "$root/usr/local/bin/stalewatch"
cp -r dist/cli dist/commit "$root/app/dist/"
# For `stalewatch explain`.
mkdir "$root/app/docs"
cp -r docs/runbooks "$root/app/docs/"
chmod -R a+rX "$root" # whatever the umask is
