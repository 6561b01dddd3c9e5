# The archives, their SBOMs and the krew manifest of `make dist`. See hack/dist.
version: 2
project_name: warren
dist: out/goreleaser
snapshot:
  version_template: "{{ .Env.VERSION }}"

# One program under two names. Each gets its own archive, because krew rejects archives with links.
builds:
  - &build
    id: warren
    binary: warren
    env: [CGO_ENABLED=0]
    goos: [linux, darwin]
    goarch: [amd64, arm64]
    flags: [-trimpath, -buildvcs=false]
    ldflags: ["-s -w -X main.version={{ .Version }}"]
    mod_timestamp: "{{ .CommitTimestamp }}"
  - <<: *build
    id: kubectl-warren
    binary: kubectl-warren

archives:
  - &archive
    id: warren
    ids: [warren]
    name_template: "{{ .Binary }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    files: [LICENSE]
  - <<: *archive
    id: kubectl-warren
    ids: [kubectl-warren]

sboms:
  - artifacts: archive
    ids: [warren]
    args: [$artifact, --output, spdx-json=$document]
    env: [SYFT_CHECK_FOR_APP_UPDATE=false, SYFT_FILE_METADATA_CATALOGER_ENABLED=true]

krews:
  - name: warren
    ids: [kubectl-warren]
    url_template: "https://github.com/warren-mq/warren/releases/download/v{{ .Version }}/{{ .ArtifactName }}"
    homepage: https://github.com/warren-mq/warren
    short_description: Inspect and operate Warren's RabbitMQ clusters
    description: Shows the status and logs of RabbitMQ clusters that Warren manages, opens their management UI, and approves updates and splits.
    repository: {owner: warren-mq, name: krew-index}
    skip_upload: true

checksum: {disable: true} # hack/dist lists the files that GoReleaser does not build too
changelog: {disable: true}
release: {disable: true}
