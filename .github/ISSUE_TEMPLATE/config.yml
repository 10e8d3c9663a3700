# GitHub adds a link to SECURITY.md to the choice of forms by itself. A contact link would need an absolute address.
blank_issues_enabled: true
