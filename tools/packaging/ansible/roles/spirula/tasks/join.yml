# Starts the server of spirula_member, which adopts the host's separate daemons if it has any.

- name: Create a token
  ansible.builtin.command: spirula token
  register: spirula_token
  changed_when: false
  failed_when: false
  no_log: true

- name: Start the server of {{ spirula_member.name }}
  ansible.builtin.command:
    stdin: "{{ spirula_token.stdout }}" # Other users of the host can read arguments.
    argv: >-
      {{ ['sh', '-c', 'read -r SPIRULA_JOIN_TOKEN; export SPIRULA_JOIN_TOKEN; exec "$@"', 'sh']
         + ['spirula', 'add-host', spirula_member.address] + spirula_interruption
         + (['--monitor'] if spirula_member.wants_monitor else [])
         + (['--wrapping-key', spirula_host.wrapping_key] if spirula_host.wrapping_key else []) }}
  delegate_to: "{{ spirula_member.host }}"
  when: spirula_token.rc == 0
  register: spirula_joined
  changed_when: true
  failed_when: false
  no_log: true

# no_log also hides the reason for a failure, which never contains the token.
- name: Report a failure
  ansible.builtin.fail:
    msg: "{{ spirula_last.stderr | default(spirula_last.msg, true) }}"
  vars:
    spirula_last: "{{ spirula_joined if spirula_token.rc == 0 else spirula_token }}"
  when: spirula_last.rc != 0
