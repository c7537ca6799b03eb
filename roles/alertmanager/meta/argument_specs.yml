---
argument_specs:
  main:
    short_description: Alertmanager, clustered over the sites
    description:
      - Receives the alerts of every Prometheus and sends notifications by e-mail and webhook. The Alertmanagers of all sites form a
        cluster; while they are connected, only one of them sends each notification. See docs/how-to/alerts.md.
      - All connections use mutual TLS with certificates of the platform CA. The web port accepts only the certificates of the given
        hosts, and so do the connections between the Alertmanagers.
      - Passwords and tokens come from files on the controller, plain or encrypted with ansible-vault. On the host only root and
        Alertmanager can read them.
      - Debian's own unit is masked. C(amtool) validates the configuration before it is installed; it is reloaded without a restart.
    options:
      alertmanager_address:
        description: IPv4 address on which it listens.
        type: str
        required: true
      alertmanager_url:
        description: URL of its web pages, for links in notifications.
        type: str
        required: true
      alertmanager_port:
        description: Port of the web pages and the API.
        type: int
        default: 9093
      alertmanager_cluster_port:
        description: Port for the other Alertmanagers.
        type: int
        default: 9094
      alertmanager_peers:
        description: IPv4 addresses of the other Alertmanagers.
        type: list
        elements: str
        default: []
      alertmanager_callers:
        description: DNS names of the client certificates that may connect to its web pages and API, at least one.
        type: list
        elements: str
        default: []
      alertmanager_cluster_callers:
        description: DNS names of the client certificates of all Alertmanagers, including this one.
        type: list
        elements: str
        default: []
      alertmanager_email:
        description: Notifications by e-mail; null sends none.
        type: dict
        options:
          to:
            description: Addresses of the receivers.
            type: list
            elements: str
            required: true
          sender:
            description: Address of the sender.
            type: str
            required: true
          smarthost:
            description: Mail server as C(HOST:PORT).
            type: str
            required: true
          user:
            description: User for the login; null does not log in.
            type: str
          password_file:
            description: File on the controller with the password.
            type: path
          require_tls:
            description: Send mail only after STARTTLS.
            type: bool
            default: true
      alertmanager_webhook:
        description: Webhook that receives each notification as JSON; null sends none.
        type: dict
        options: &hook
          url:
            description: URL of the webhook.
            type: str
            required: true
          token_file:
            description: File on the controller with a bearer token.
            type: path
      alertmanager_dead_man:
        description: Webhook that receives the alert C(Watchdog), which always fires, each minute; null sends none.
        type: dict
        options: *hook
  silence:
    short_description: Silence the alerts of one host while it restarts
    description:
      - Run it on a host that may connect to the Alertmanagers. If none responds, it prints a message and continues.
    options:
      alertmanager_silence_servers:
        description: Base URLs of the Alertmanagers, for the entry points silence and unsilence.
        type: list
        elements: str
        default: []
      alertmanager_silence_host:
        description: The host whose alerts are silenced.
        type: str
        required: true
      alertmanager_silence_seconds:
        description: Maximum duration in seconds.
        type: int
        required: true
      alertmanager_silence_reason:
        description: Comment of the silence.
        type: str
        default: a planned restart
  unsilence:
    short_description: Expire the silence that the entry point silence created for a host
    options:
      alertmanager_silence_servers:
        description: Base URLs of the Alertmanagers, for the entry points silence and unsilence.
        type: list
        elements: str
        default: []
      alertmanager_silence_host:
        description: The host whose alerts are silenced.
        type: str
        required: true
