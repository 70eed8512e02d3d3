"""JVM options that several services need."""


def opens(packages: str) -> list[str]:
    """Allows reflective access to packages, which Java 17 denies by default."""
    return [f"--add-opens=java.base/{name}=ALL-UNNAMED" for name in packages.split()]


OPENS = opens("java.lang java.nio java.util sun.nio.ch")
