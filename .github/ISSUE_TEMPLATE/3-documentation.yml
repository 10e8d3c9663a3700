name: Mistake in the documents
description: A page is wrong or hard to understand, or you could not find something.
labels: [documentation]
body:
  - type: input
    id: page
    attributes:
      label: Page
      description: Give the page's address, or its title and heading. If you found no page, give your search terms.
    validations:
      required: true
  - type: textarea
    id: problem
    attributes:
      label: Problem
      description: Say what you wanted to do, and where the page failed you. If an example failed, paste its output.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: The site shows its version at the top of each page, and `spirula --version` prints yours.
