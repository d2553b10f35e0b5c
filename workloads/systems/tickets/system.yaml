system: tickets
summary: a ticket shop with an API, a worker, a payment provider, PostgreSQL and Redis
compose: ./compose.yaml
entry: api:8080
services:
  postgres: { survives: [kill] }
standIns:
  payments:
    routes:
      charge: { http: POST /charges, value: "${body.guest}", idempotencyHeader: Idempotency-Key }
users:
  signUp: { http: POST /users, body: { name: "${user.name}", password: "${user.password}" } }
  login: { http: POST /login, body: { name: "${user.name}", password: "${user.password}" } }
journeys:
  buy:
    - { name: cart, http: POST /carts, value: "${body.id}", eventually: false }
    - name: choose
      args: { guest: unique, seats: 1..4 }
      http: POST /carts/${cart}/seats
      body: "${value}"
      eventually: false
    - name: checkout
      http: POST /carts/${cart}/checkout
      idempotent: true
      effects: { charge: "${choose.guest}" }
      eventually:
        http: GET /carts/${cart}
        expect: "${body.tickets === choose.seats}"
        absent: "${body.closed === false}"
operations:
  rename:
    args: { title: unique }
    http: PUT /shows/${key}
    body: "${value}"
    eventually: { http: "GET /shows/${key}", expect: "${body.title === value.title}" }
  browse:
    readOnly: true
    http: GET /shows/${key}
    ok: "${status === 200 || status === 404}"
drained:
  - { in: postgres, run: "psql -Atc 'SELECT count(*) FROM outbox'", expect: "0" }
  - { in: redis, run: redis-cli xlen jobs, expect: "0" }
check:
  - name: no extra tickets
    in: postgres
    run: psql -Atc 'SELECT ref FROM bookings JOIN tickets USING (ref) GROUP BY ref, seats HAVING count(*) > seats'
    expect: empty
timeouts: { call: 1s, drain: 10s, recovery: 15s }
