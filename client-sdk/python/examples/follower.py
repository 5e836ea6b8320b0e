"""Copies each leg of the log into PostgreSQL exactly once. Any number of replicas can run. Restart one that exits."""

import os

import psycopg

from ledgerline_client import Ledgerline

ADVANCE = "UPDATE follower SET log_offset = %s, place = %s WHERE log_offset < %s"
INSERT = "INSERT INTO legs VALUES (%s, %s, %s, %s)"


def follow(ledger: Ledgerline, db: psycopg.Connection) -> None:
    [(place,)] = db.execute("SELECT place FROM follower")
    with ledger.tail(after=place) as tail:
        for entry in tail:
            with db.transaction():
                if db.execute(ADVANCE, (entry.offset, entry.place, entry.offset)).rowcount == 1:
                    for leg in entry.legs:
                        db.execute(INSERT, (entry.offset, leg.from_, leg.to, leg.amount))


if __name__ == "__main__":
    with (
        Ledgerline(os.environ["LEDGERLINE_HTTP"]) as ledger,
        # Without autocommit, `db.transaction()` would only create a savepoint.
        psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db,
    ):
        follow(ledger, db)
