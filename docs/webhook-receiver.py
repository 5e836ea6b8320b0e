# The receiver of webhooks.md: marks orders as paid or refunded in SQLite. Its argument is the port.
import base64, hmac, json, sqlite3, sys, time
from http.server import BaseHTTPRequestHandler, HTTPServer

KEYS = [base64.b64decode(line.removeprefix("whsec_")) for line in open("orders.secret").read().split()]
db = sqlite3.connect("orders.db")
db.executescript("""
    CREATE TABLE IF NOT EXISTS orders (id TEXT, merchant, cents INTEGER, paid DEFAULT 0, paid_by);
    CREATE TABLE IF NOT EXISTS webhooks (id, merchant, UNIQUE (id, merchant));
    CREATE TABLE IF NOT EXISTS links (target, kind, source, position, UNIQUE (target, kind, source));
    CREATE VIEW IF NOT EXISTS refunded AS SELECT target FROM links AS last WHERE kind = 'reverses' AND NOT EXISTS (
        SELECT 1 FROM links AS refund JOIN links AS undo ON (undo.target, undo.kind) = (refund.source, 'reinstates')
        WHERE refund.target = last.target AND undo.position > last.position);
    CREATE TABLE IF NOT EXISTS review (order_id, merchant, cents);
""")

def is_authentic(headers, body):
    timestamp = headers.get("webhook-timestamp", "")
    if not timestamp.isdecimal() or abs(int(time.time()) - int(timestamp)) > 300:
        return False
    signed = f"{headers['webhook-id']}.{timestamp}.".encode() + body
    expected = [b"v1," + base64.b64encode(hmac.digest(key, signed, "sha256")) for key in KEYS]
    given = headers.get("webhook-signature", "").encode().split()
    return any(hmac.compare_digest(one, other) for one in expected for other in given)

def apply(webhook_id, merchant, data):
    # The parts of a split payment share one id.
    if not db.execute("INSERT OR IGNORE INTO webhooks VALUES (?, ?)", [webhook_id, merchant]).rowcount:
        return
    source = f"{data['partition']}:{data['offset']}"
    for kind in "reverses", "partlyReverses", "reinstates":
        for link in data.get(kind, []):
            target = f"{data['partition']}:{link['offset']}"
            db.execute("INSERT OR IGNORE INTO links VALUES (?, ?, ?, ?)", [target, kind, source, data["offset"]])
    cents = sum(int(leg["amount"]) for leg in data.get("legs", []) if leg["to"] == merchant)
    order = [data.get("tags", {}).get("order"), merchant, str(cents)]
    # The payer chooses the tag, so check the amount.
    pay = "UPDATE orders SET paid = 1, paid_by = ? WHERE (id, merchant, cents) = (?, ?, ?) AND NOT paid"
    # A returned fee or a reinstatement also credits the merchant, and inherits the tag.
    is_payment = cents and not data.get("partlyReverses") and not data.get("reinstates")
    if is_payment and not db.execute(pay, [source, *order]).rowcount:
        db.execute("INSERT INTO review VALUES (?, ?, ?)", order)
    db.execute("UPDATE orders SET paid = NOT paid WHERE paid_by NOTNULL AND paid = (paid_by IN refunded)")

class Receiver(BaseHTTPRequestHandler):
    timeout = 10

    def do_POST(self):
        body = self.rfile.read(max(0, min(int(self.headers.get("content-length", 0)), 64 << 20)))
        if not is_authentic(self.headers, body):
            return self.send_error(401)
        data = json.loads(body)["data"]
        with db:  # One transaction.
            for account in data.get("balances", {}):
                if account.startswith("merchants:"):
                    apply(self.headers["webhook-id"], account, data)
        self.send_response(204)
        self.end_headers()

HTTPServer(("127.0.0.1", int(sys.argv[1])), Receiver).serve_forever()
