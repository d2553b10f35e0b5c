extends: ../../../../../workloads/systems/mysql/repeatable-read.yaml
image: { conda: [mysql-server=8.0.33, mysql-client=8.0.33] }
