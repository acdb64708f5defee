# syntax=docker/dockerfile:1
# The image contains Node, its libraries and the bundled commands, but no shell and no package manager. `stalewatch` is in its PATH.
# `npm run image` builds it without Docker, with the settings of the last stage.
# docker build --build-arg COMMIT="$(git rev-parse HEAD)" . adds the commit to `stalewatch version`.
FROM node:26-bookworm AS build
WORKDIR /src
COPY package.json package-lock.json ./
COPY tools/node tools/node
RUN npm ci --ignore-scripts
COPY . .
ARG COMMIT=""
RUN npm run build && scripts/image-root.sh /image

FROM scratch
COPY --from=build /image /
# Any user works, and the root file system can be read-only.
USER 65532:65532
ENV NODE_ENV=production
# By default, the heap gets only half of the container's limit. The rest of the process needs about 130 MiB.
# In a container of 512 MiB, the young generation could not grow. The sidecar lets it grow only for large caches.
ENV NODE_OPTIONS="--max-old-space-size-percentage=65 --max-semi-space-size=8"
# Otherwise, each thread keeps its own free memory.
ENV MALLOC_ARENA_MAX=1
EXPOSE 8444 8082
ENTRYPOINT ["/usr/local/bin/node", "/app/bin/stalewatch.js"]
CMD ["run"]
