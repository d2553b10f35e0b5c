# What all built-in systems have in common. The simulator replaces the image and the client program, so neither exists.
image: simulated
port: 8080
client: simulated
