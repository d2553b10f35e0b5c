extends: ./case-1.yaml
image: { conda: [mongodb=4.2.8] }
