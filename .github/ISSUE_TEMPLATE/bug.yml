name: Bug report
description: Something does not work as documented. 也可以用中文填写。
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Report vulnerabilities privately, on the Security tab. Never attach a vault, secrets file, recovery kit or snapshot.
  - type: textarea
    id: problem
    attributes:
      label: What happened?
      description: The steps or commands, the result, and what you expected instead.
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Output of raftyard --version and raftyard doctor
      description: In a clone, use `node bin/raftyard.js` for `raftyard`. If you have no command line, give the app's version.
      render: text
    validations:
      required: true
  - type: textarea
    id: systems
    attributes:
      label: Systems
      description: Your operating system and how you installed Raftyard; the hosts' distribution, Docker version and Consul image.
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: Document and output
      description: The document, and the command's output or the app's log (Help menu). Remove names and addresses that should not be public.
      render: text
