# Warren's image, for amd64 and arm64. `make verify-image` runs the build stage without Docker.
#   docker buildx build --platform linux/amd64 --build-arg VERSION=0.2.0 -t warren-mq/warren:0.2.0 .
FROM --platform=$BUILDPLATFORM golang:1.27 AS build
WORKDIR /src
COPY go.work go.mod go.sum *.go ./
COPY api api
COPY client client
COPY config/crd config/crd
COPY controllers controllers
COPY internal internal
ARG TARGETARCH
ARG VERSION=dev
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache \
    CGO_ENABLED=0 GOOS=linux GOARCH=${TARGETARCH} go build -trimpath -buildvcs=false -ldflags "-s -w -X main.version=${VERSION}" -o warren .

FROM scratch
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
COPY --from=build /src/warren /warren
USER 65532:65532
ENTRYPOINT ["/warren"]
