extends: ./case-2.yaml
image: { conda: [redis-server=8.6.2] }
