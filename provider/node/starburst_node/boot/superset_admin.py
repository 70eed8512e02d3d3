"""Sets the password of Superset's admin, and its connection to the cluster. Runs in Superset's own Python.

The arguments are the new and the previous connection URI. Standard input is a JSON list:
the admin's password, and the one for Trino.
"""

import json
import sys

from superset.app import create_app

connection, former_connection = sys.argv[1:]
password, trino_password = json.load(sys.stdin)

with create_app().app_context():
    # These need the app context.
    from superset import db, security_manager
    from superset.models.core import Database

    if admin := security_manager.find_user("admin"):
        security_manager.reset_password(admin.id, password)
    else:
        role = security_manager.find_role("Admin")
        security_manager.add_user("admin", "Admin", "Admin", "admin@localhost", role, password)
    database = db.session.query(Database).filter_by(database_name="Presto").first()
    # Keep a connection that a user edited. The first two template versions kept none, and recorded no URI.
    if not database or former_connection in ("", database.sqlalchemy_uri):
        database = database or Database(database_name="Presto")
        database.set_sqlalchemy_uri(connection)
        database.password = trino_password or None
        extra = json.loads(database.extra or "{}")
        is_trino = connection.startswith("trino:")
        # With Presto's driver, Superset would list the views of the default catalog in all others.
        if is_trino:
            extra.setdefault("allow_multi_catalog", True)
        arguments = extra.setdefault("engine_params", {}).setdefault("connect_args", {})
        # Each driver rejects the other one's argument.
        used, other = ("http_scheme", "protocol") if is_trino else ("protocol", "http_scheme")
        arguments[used] = "https" if trino_password else "http"
        arguments.pop(other, None)
        database.extra = json.dumps(extra)
        db.session.add(database)
    db.session.commit()
