# environment: SHADOWED=shell
services:
  db1:
    image: store
    env_file: [first.env, second.env]
    environment:
      INLINE: inline
      REMOVED:
