# Built from the root of the repository: see docs/DEPLOYMENT_GUIDE.md.
FROM --platform=$BUILDPLATFORM golang:1.27-bookworm AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
ARG TARGETARCH
ARG VERSION
ARG CLI=github.com/hivellm/nexus/cmd/nexus/cli
ARG REVISION
RUN CGO_ENABLED=0 GOARCH="$TARGETARCH" go build -trimpath -buildvcs=false \
      -ldflags="-s -w -X $CLI.linkedVersion=$VERSION -X $CLI.linkedRevision=$REVISION" -o /image/usr/bin/nexus ./cmd/nexus \
 && install -D -m 644 /etc/ssl/certs/ca-certificates.crt /image/etc/ssl/certs/ca-certificates.crt \
 && install -d -m 1777 /image/tmp \
 && install -d -m 700 /owned/data

FROM scratch
COPY --from=build /image/ /
COPY --from=build --chown=65532:65532 /owned/ /
USER 65532:65532
VOLUME /data
EXPOSE 15474 15475 15476 15477 15477/udp 15478
ENTRYPOINT ["/usr/bin/nexus"]
CMD ["serve", "--config-if-present", "/data/nexus.toml"]
