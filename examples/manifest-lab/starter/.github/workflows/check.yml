name: Check manifests

on: [push, workflow_dispatch]

permissions:
  contents: read

# Teacher: publish the Linux binary and the packed lab, and enter their addresses and the output of sha256sum.
env:
  KUBEROW_URL: https://example.com/course/kuberow-linux-amd64
  KUBEROW_SHA256: CHECKSUM
  LAB_URL: https://example.com/course/manifest-lab.zip
  LAB_SHA256: CHECKSUM

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false

      - name: Download kuberow and the lab
        run: |
          cd "$RUNNER_TEMP"
          download() {
            curl --fail --silent --show-error --location --retry 3 --output "$1" "$2" &&
              echo "$3  $1" | sha256sum --check --strict && return
            echo "Not checked: $2 is unavailable, or its checksum differs. Tell your teacher." |
              tee -a "$GITHUB_STEP_SUMMARY"
            return 1
          }
          download kuberow "$KUBEROW_URL" "$KUBEROW_SHA256"
          download lab.zip "$LAB_URL" "$LAB_SHA256"
          chmod +x kuberow

      - name: Check the manifests
        run: |
          status=0
          "$RUNNER_TEMP/kuberow" lab check "$RUNNER_TEMP/lab.zip" . >"$RUNNER_TEMP/feedback" 2>&1 || status=$?
          # Indented lines are shown as a code block.
          sed 's/^/    /' "$RUNNER_TEMP/feedback" | tee -a "$GITHUB_STEP_SUMMARY"
          exit "$status"
