system: miniflux
compose: ../compose.yaml
entry: miniflux:8080
headers: { Authorization: "Basic ${base64('admin:example')}" }
journeys:
  feed:
    - name: subscribe
      args: { topic: unique }
      http: POST /v1/feeds
      body: { feed_url: "http://feeds:8000/news.xml?topic=${value.topic}", category_id: 1 }
      value: ${body.feed_id}
    - name: edit
      args: { title: unique, blocklist_rules: unique }
      http: PUT /v1/feeds/${subscribe}
      body: ${value}
    - name: refresh
      http: PUT /v1/feeds/${subscribe}/refresh
explore:
  reads: ["GET /v1/feeds/${subscribe}"]
timeouts: { operation: 15s, drain: 2s }
