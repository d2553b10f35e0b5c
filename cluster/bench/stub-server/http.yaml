# The same requests as for etcd: JSON in both directions, with keys and values in base64.
system: http
image: none
port: 1
model: register
operations:
  read:
    http: POST /read
    body: { key: "${base64(key)}" }
    value: "${unbase64(body.value)}"
  write:
    http: POST /write
    body: { key: "${base64(key)}", value: "${base64(value)}" }
fail: ['"code":(3|8|9|11|12|16)\b']
