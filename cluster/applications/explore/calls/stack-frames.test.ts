import t from "tap";
import { ownFrames } from "./stack-frames.ts";

const node = `Error: read ECONNRESET
    at /app/node_modules/pg-pool/index.js:45:11
    at process.processTicksAndRejections (node:internal/process/task_queues:103:5)
    at async Object.one (/app/app.cjs:14:36)
    at async file:///app/orders.mjs:231:9 {`;
const ofNode = ["/app/app.cjs:14 in Object.one", "/app/orders.mjs:231"];

const traces: Record<string, [output: string, frames: string[]]> = {
  "Node.js": [node, ofNode],
  "Node.js, as JSON": [JSON.stringify({ level: 50, err: { stack: node } }), ofNode],
  Python: [
    `Traceback (most recent call last):
  File "/usr/local/lib/python3.12/threading.py", line 1075, in _bootstrap_inner
  File "/app/shop/views.py", line 31, in pay
    order.mark_paid()
  File "/app/shop/models.py", line 12, in mark_paid
  File "/app/.venv/lib/python3.12/site-packages/django/db/models/base.py", line 822, in save
  File "<frozen runpy>", line 88, in _run_code
django.db.utils.OperationalError: server closed the connection unexpectedly`,
    ["/app/shop/models.py:12 in mark_paid", "/app/shop/views.py:31 in pay"],
  ],
  Ruby: [
    `ActiveRecord::ConnectionFailed (PQconsumeInput() server closed the connection):
[7f3a] activerecord (7.1.3) lib/active_record/persistence.rb:751:in \`save!'
/usr/local/bundle/gems/pg-1.5.6/lib/pg/connection.rb:70:in \`exec_params'
[7f3a] app/models/order.rb:12:in \`pay'
\tfrom /app/lib/jobs.rb:4:in 'Jobs#run'
<internal:kernel>:187:in \`loop'
/usr/local/lib/ruby/3.3.0/monitor.rb:201:in \`synchronize'`,
    ["app/models/order.rb:12 in pay", "/app/lib/jobs.rb:4 in Jobs#run"],
  ],
  Java: [
    `org.postgresql.util.PSQLException: An I/O error occurred while sending to the backend.
\tat org.postgresql.core.v3.QueryExecutorImpl.execute(QueryExecutorImpl.java:395) ~[postgresql-42.7.3.jar:42.7.3]
\tat com.zaxxer.hikari.pool.ProxyStatement.execute(ProxyStatement.java:94)
\tat com.example.shop.Orders.pay(Orders.java:42) ~[classes/:na]
\tat com.example.shop.Orders$$SpringCGLIB$$0.pay(<generated>)
\tat java.base/java.lang.Thread.run(Thread.java:1583)`,
    ["Orders.java:42 in com.example.shop.Orders.pay"],
  ],
  PHP: [
    `PHP Fatal error:  Uncaught PDOException: MySQL server has gone away in /var/www/vendor/db/Connection.php:571
#0 /var/www/vendor/db/Connection.php(571): PDOStatement->execute()
#1 /var/www/app/Orders.php(28): Connection->update('a secret')
#2 [internal function]: Orders->pay()
#3 {main}`,
    ["/var/www/app/Orders.php:28"],
  ],
  Go: [
    `2027/01/04 10:00:00 main.go:17: http: panic serving 10.0.0.1:4711: driver: bad connection
net/http.(*conn).serve.func1()
\t/usr/local/go/src/net/http/server.go:1898 +0xbe
main.pay(0xc000012345)
\t/src/orders.go:58 +0x1d
\t/go/src/example.com/shop/routes.go:9 +0x2f
\t/go/pkg/mod/github.com/gin-gonic/gin@v1.9.1/context.go:174 +0x2b
\truntime/asm_amd64.go:1695 +0x1`,
    ["/src/orders.go:58", "/go/src/example.com/shop/routes.go:9"],
  ],
  "a message alone": ["PATCH /sources/7 read ECONNRESET at 10:00:01", []],
};

for (const [name, [output, frames]] of Object.entries(traces))
  t.test(name, async (t) => t.same(ownFrames(output.split("\n")), frames));

t.test("a frame counts once, and only the innermost five do", async (t) => {
  const lines = [1, 1, 2, 3, 4, 5, 6].map((line) => `    at /app/a.js:${line}:1`);

  t.same(
    ownFrames(lines),
    [1, 2, 3, 4, 5].map((line) => `/app/a.js:${line}`),
  );
});
