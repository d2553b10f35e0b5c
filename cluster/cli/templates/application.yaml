
operations:
  # This request only shows that the entry responds. Replace it with the requests that change your data.
  ping:
    readOnly: true
    http: GET /
    ok: "${status < 500}"
  # After the faults, `eventually` must hold for each acknowledged operation. `value` has the operation's arguments.
  # order:
  #   args: { ref: unique, quantity: 1..4 }
  #   http: POST /orders
  #   body: "${value}"
  #   eventually: { http: "GET /orders/${value.ref}", expect: "${body.shipped === value.quantity}" }
# To find races, `whitewater explore` needs no `eventually`, only the requests that show your data.
# explore:
#   reads: ["GET /orders/${order.ref}"]

# Set `call` to the longest timeout between your services, and `drain` above your queue's redelivery timeout.
# timeouts: { call: 1s, drain: 10s }
