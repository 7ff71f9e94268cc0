name: Prepare for the tests
description: Installs JDK 25, Maven, Node.js and micromamba. The scripts in .ci install all other programs.

runs:
  using: composite
  steps:
    - uses: ./.github/actions/maven
    - uses: actions/setup-node@v6
      with:
        node-version: '26'
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - name: Let root use the repository, which belongs to the runner's user
      shell: bash
      run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
