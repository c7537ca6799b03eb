---
# GitHub Actions: copy this file to .github/workflows/deploy.yml and change `env` (docs/how-to/pipeline.md).
name: Deploy

"on":
  push:
    branches: [main]

permissions:
  contents: read

env:
  SERVICE: notes
  APP: apps/notes

jobs:
  check:
    runs-on: ubuntu-latest
    defaults:
      run:
        working-directory: ${{ env.APP }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-python@v6
        with:
          python-version: "3.13"
      - name: Run the tests
        run: |
          pip install --require-hashes -r requirements.lock
          pip install pytest
          pip install --no-deps .
          python -m pytest
      - name: Scan the dependencies for known vulnerabilities
        run: pipx run pip-audit==2.10.1 --disable-pip --require-hashes -r requirements.lock
      - name: Scan the code
        run: pipx run bandit==1.9.4 -r . --exclude ./tests --severity-level medium

  deploy:
    needs: check
    # Your own runner, which has the SSH key. `tandem secrets recovery-key` prints the value of the secret.
    runs-on: [self-hosted, tandem]
    environment: production
    # A running deployment is never cancelled; the next one waits.
    concurrency: deploy
    steps:
      - uses: actions/checkout@v6
      - name: Deploy
        run: tandem deploy --yes "$SERVICE"
        env:
          TANDEM_RECOVERY_KEY: ${{ secrets.TANDEM_RECOVERY_KEY }}
