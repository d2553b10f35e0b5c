extends: ./postgres-write-skew.yaml
image: { conda: [postgresql=13.2] }
