#!/bin/sh
# Creates the file system of the container image: Node with its shared libraries, and the bundled commands.
# Run `npm run build` first. Usage, from the repository's root: scripts/image-root.sh DIR
set -eu
root=${1:?"usage: scripts/image-root.sh DIR"}
node=$(PATH="$PWD/node_modules/.bin:$PATH" && command -v node) # the pinned one, however the image is built
mkdir -p "$root/usr/local/bin" "$root/etc" "$root/app" "$root/tmp"
chmod 1777 "$root/tmp"
cp "$(readlink -f "$node")" "$root/usr/local/bin/node"
# ldd prints the absolute path of each library, also of the loader, which has no "=>".
ldd "$node" | grep -o '/[^ ]*' | while read -r library; do
  mkdir -p "$root$(dirname "$library")"
  cp -L "$library" "$root$library"
done
printf 'root:x:0:0:root:/:/none\nnonroot:x:65532:65532:nonroot:/:/none\n' > "$root/etc/passwd"
mkdir "$root/app/dist"
cp -r bin package.json LICENSE "$root/app/"
cp -r dist/cli dist/commit "$root/app/dist/"
# For `stalewatch explain`.
mkdir "$root/app/docs"
cp -r docs/runbooks "$root/app/docs/"
chmod -R a+rX "$root" # whatever the umask is
