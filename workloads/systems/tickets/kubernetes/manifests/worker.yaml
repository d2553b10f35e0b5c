# The worker calls the Service `payments`, which is a stand-in of the system file.
apiVersion: apps/v1
kind: Deployment
metadata: { name: worker }
spec:
  replicas: 1
  selector: { matchLabels: { app: worker } }
  template:
    metadata: { labels: { app: worker } }
    spec:
      # As process 1, Node would ignore SIGTERM.
      shareProcessNamespace: true
      initContainers:
        - name: wait-for-stores
          image: whitewater-tickets-app:example
          command: [sh, -c, "until pg_isready -h postgres && timeout 3 redis-cli -e -h redis ping; do sleep 1; done"]
      containers:
        - name: worker
          image: whitewater-tickets-app:example
          command: [node, worker.cjs]
          envFrom: [{ configMapRef: { name: bug, optional: true } }]
