name: Toolchains
description: Installs what builds and runs the other projects' software in the suites
runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@v2
      with:
        environment-name: suites
        create-args: openjdk=25 maven python=3.14
    - name: Put them on the PATH of all later steps
      shell: bash -el {0}
      run: echo "$CONDA_PREFIX/bin" >> "$GITHUB_PATH"
    - uses: actions/setup-go@v6
      with:
        go-version: '1.27'
        cache: false
