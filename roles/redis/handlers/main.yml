---
# The instances continue meanwhile.
- name: Restart the agent of Redis
  tandem.platform.units:
    units:
      - name: tandem-redis-agent.service
        state: restarted
