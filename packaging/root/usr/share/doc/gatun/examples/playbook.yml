# Installs or upgrades Gatun and switches to it, one node at a time. It stops at the first node that fails.
#
#   ansible-playbook -i alpha,beta,gamma playbook.yml -e package=$PWD/gatun_1.0.0_amd64.deb
#
# The cluster must be running, with all of its nodes. Prepare nodes with DLM, sbd or Proxmox VE HA as for "gatun switch".
- name: Install or upgrade Gatun
  hosts: all
  become: true
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  vars:
    package_copy: "/var/cache/{{ package | basename }}"
  tasks:
    - name: Wait until the cluster has all of its votes
      ansible.builtin.command: corosync-quorumtool -s
      environment:
        LC_ALL: C
      register: quorum
      until: >-
        quorum.rc == 0 and
        quorum.stdout | regex_findall('Total votes: *([0-9]+)') == quorum.stdout | regex_findall('Expected votes: *([0-9]+)')
      retries: 60
      delay: 2
      changed_when: false

    - name: Copy the package
      ansible.builtin.copy:
        src: "{{ package }}"
        dest: "{{ package_copy }}"
        mode: "0644"

    # An upgrade restarts a running Gatun engine, and returns when the node has rejoined.
    - name: Install the Debian package
      ansible.builtin.apt:
        deb: "{{ package_copy }}"
      when: package.endswith('.deb')

    - name: Install the RPM package
      ansible.builtin.dnf:
        name: "{{ package_copy }}"
        # A release signs its list of checksums, not the RPM.
        disable_gpg_check: true
      when: package.endswith('.rpm')

    - name: Switch from C corosync, or restart an engine that runs on replaced files
      ansible.builtin.command: gatun switch
      register: switch
      changed_when: "'already switched' not in switch.stdout"
