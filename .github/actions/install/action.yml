name: Install
description: Installs Node and the dependencies, in a container of Debian
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v6
      with:
        node-version: '26'
        package-manager-cache: false
    - name: Let git read a checkout that belongs to another user
      shell: bash
      run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
    - shell: bash
      run: npm ci
