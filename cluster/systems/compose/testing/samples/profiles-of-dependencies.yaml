# profiles: control storage
services:
  db1:
    image: store
    depends_on:
      coordinator:
        condition: service_started
      exporter: # warning
        condition: service_started
        required: false
  coordinator:
    image: coordinator
    profiles: [control]
    depends_on: [metadata]
  metadata:
    image: metadata
    profiles: [storage]
  exporter:
    image: exporter
    profiles: [metrics]
