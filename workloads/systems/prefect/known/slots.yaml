# The promise: the server frees a concurrency slot when its holder releases it or its lease expires.
# https://docs.prefect.io/v3/concepts/global-concurrency-limits
system: prefect
compose: ../compose.yaml
entry: prefect:4200
journeys:
  slot:
    - name: newLimit
      args: { name: unique }
      http: POST /api/v2/concurrency_limits/
      body: { name: "${value.name}", limit: 1 }
      eventually: false
    - name: acquire
      http: POST /api/v2/concurrency_limits/increment-with-lease
      body: { names: ["${newLimit.name}"], slots: 1, lease_duration: 60 }
      value: ${body.lease_id}
      eventually: { http: "GET /api/v2/concurrency_limits/${newLimit.name}", expect: "${body.active_slots === 1}", absent: "${!body.active_slots}" }
# No lease ends during this test, because the server runs without its background services.
check:
  - name: each taken slot has a lease
    in: prefect
    run:
      - python
      - -c
      - |
        import asyncio, asyncpg, pathlib
        async def main():
            db = await asyncpg.connect("postgresql://postgres@postgres")
            taken = await db.fetch("SELECT id::text, name FROM concurrency_limit_v2 WHERE active_slots > 0")
            leases = "".join(file.read_text() for file in pathlib.Path("/data/.prefect/concurrency_leases").iterdir())
            print(*(name for id, name in taken if id not in leases), sep="\n")
        asyncio.run(main())
    expect: empty
timeouts: { operation: 15s, drain: 3s, start: 180s }
