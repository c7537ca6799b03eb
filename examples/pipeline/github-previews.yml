---
# GitHub Actions: copy this file to .github/workflows/previews.yml and change `env` (docs/how-to/pipeline.md).
name: Previews

# This event runs the file of the main branch, so no pull request can change what happens with the secrets.
"on":
  pull_request_target:
    types: [opened, reopened, synchronize, closed]

permissions:
  contents: read

env:
  SERVICE: notes

jobs:
  preview:
    # Not for forks: their code is not yours.
    if: github.event.pull_request.head.repo.full_name == github.repository
    runs-on: [self-hosted, tandem]
    environment: preview
    # One after another for each pull request.
    concurrency: preview-${{ github.event.number }}
    steps:
      # The inventory is that of the main branch. `tandem preview` takes only the code from the other one.
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - name: Deploy or remove the preview
        run: |
          if [ "$ACTION" = closed ]; then
            tandem preview "$BRANCH" --service "$SERVICE" --remove
          else
            tandem preview "$BRANCH" --service "$SERVICE"
          fi
        env:
          ACTION: ${{ github.event.action }}
          # Only as a variable: the name of a branch can contain commands.
          BRANCH: ${{ github.head_ref }}
          TANDEM_RECOVERY_KEY: ${{ secrets.TANDEM_RECOVERY_KEY }}
