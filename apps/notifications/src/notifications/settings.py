"""Configuration of notifications."""

from pathlib import Path
from typing import Self

from pydantic import Field, SecretStr, model_validator
from tandem_common.settings import DatabaseSettings


class MailSettings(DatabaseSettings):
    """What notifications is told."""

    smtp_host: str = Field(min_length=1)
    smtp_port: int = Field(default=25, ge=1, le=65_535)
    smtp_from: str = Field(pattern=r"^[^@\s<>]+@[^@\s<>]+$")
    """Sender of all messages; its domain is also that of their Message-IDs."""
    smtp_starttls: bool = False
    """Encrypt, and check the server's certificate; a server that does not offer it gets nothing."""
    smtp_ca: Path | None = None
    """Authorities for that. Default: those of the system."""
    smtp_user: str | None = Field(default=None, min_length=1)
    """For a server that wants a login."""
    smtp_password: SecretStr | None = None
    smtp_seconds: float = Field(default=10.0, gt=0, le=120)
    digest_to: str | None = Field(default=None, pattern=r"^[^@\s<>]+@[^@\s<>]+$")
    """Who gets the daily digest."""
    digest_language: str = Field(default="en", pattern=r"^(en|ru)$")

    @model_validator(mode="after")
    def _login_is_encrypted(self) -> Self:
        if self.smtp_user and not (self.smtp_password and self.smtp_starttls):
            raise ValueError("SMTP_USER needs SMTP_STARTTLS, and the secret smtp_password")
        return self

    @property
    def message_domain(self) -> str:
        """Right-hand side of Message-IDs."""
        return self.smtp_from.rpartition("@")[2]
