# Builds a development version from the working tree. The image has the same user, paths and settings as the release image, which
# scripts/dist.sh builds. See docs/operations/docker-and-kubernetes.md.

FROM --platform=$BUILDPLATFORM golang:1.27-bookworm AS build
WORKDIR /rootfs
RUN mkdir -p data tmp etc/ssl/certs usr/bin && chown 65532:65532 data && chmod 1777 tmp && \
    cp /etc/ssl/certs/ca-certificates.crt etc/ssl/certs && \
    printf 'root:x:0:0::/:/sbin/nologin\nchatnode:x:65532:65532::/data:/sbin/nologin\n' >etc/passwd && \
    printf 'root:x:0:\nchatnode:x:65532:\n' >etc/group
WORKDIR /src
COPY . .
ARG TARGETARCH
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \
    GOARCH=$TARGETARCH scripts/go.sh build -o /rootfs/usr/bin/chatnode ./cmd/chatnode

# The one-time jobs of compose.yaml need a shell, which the server's image does not have.
FROM busybox:1.37 AS setup
COPY --from=build /rootfs/usr/bin/chatnode /usr/bin/chatnode
COPY --chmod=755 deploy/compose/setup.sh /usr/bin/setup.sh
# A new volume inherits the owner and mode of its mount point.
RUN mkdir -m 700 /secrets && chown 65532:65532 /secrets
USER 65532:65532
ENTRYPOINT ["/usr/bin/setup.sh"]

FROM scratch AS server
COPY --from=build /rootfs /
LABEL org.opencontainers.image.title=chatnode
ENV PATH=/usr/bin CHATNODE_DATA_DIR=/data/node
USER 65532:65532
WORKDIR /data
VOLUME /data
EXPOSE 7400 7401 7600 7600/udp
ENTRYPOINT ["/usr/bin/chatnode"]
CMD ["start"]
