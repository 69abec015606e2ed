name: release
on:
  push:
    tags: ["v[0-9]*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/ci.yml

  publish:
    needs: test
    permissions:
      contents: write
      packages: write
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: 1.27.x
          check-latest: true
          cache: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: make release
      - name: Test the Linux binary, and check that the tag is its version
        run: |
          export KUBEROW="$PWD/bin/release/kuberow-linux-amd64"
          "$KUBEROW" --version | grep -F "(build $GITHUB_REF_NAME,"
          go test -count=1 ./test/smoke
      - name: Publish the archives and checksums
        run: |
          case $GITHUB_REF_NAME in *-*) prerelease=true ;; *) prerelease=false ;; esac
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes --prerelease="$prerelease" bin/release/*
        env:
          GH_TOKEN: ${{ github.token }}
      - name: Publish the container image
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          docker login "${image%%/*}" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for arch in amd64 arm64; do
            make image IMAGE="$image:$GITHUB_REF_NAME-$arch" IMAGE_ARCH=$arch IMAGE_BINARY=bin/release/kuberow-linux-$arch
            docker push "$image:$GITHUB_REF_NAME-$arch"
          done
          tags=(--tag "$image:$GITHUB_REF_NAME")
          case $GITHUB_REF_NAME in *-*) ;; *) tags+=(--tag "$image:latest") ;; esac
          docker buildx imagetools create "${tags[@]}" "$image:$GITHUB_REF_NAME"-{amd64,arm64}
        env:
          GH_TOKEN: ${{ github.token }}
