# The image of `npm run release`, for those who build with Docker:
#   docker build -f deploy/Dockerfile --build-arg RELEASE_FLAGS=--official-node -t quorumsign .
# It is made from the commit that is checked out, so the context needs the folder .git.
# This Node only builds. The image gets the one whose checksum is in deploy/release/node.json.
FROM node:26.15.1-bookworm AS build
WORKDIR /src
COPY . .
ARG RELEASE_FLAGS
RUN npm ci --ignore-scripts --no-audit --no-fund && npm run release -- --root /image $RELEASE_FLAGS

FROM scratch
COPY --from=build /image /
ENV PATH=/usr/bin QUORUMSIGN_HOME=/var/lib/quorumsign MALLOC_ARENA_MAX=2 MALLOC_MMAP_THRESHOLD_=131072
USER 10001:10001
WORKDIR /var/lib/quorumsign
ENTRYPOINT ["/usr/bin/quorumsign"]
CMD ["start"]
