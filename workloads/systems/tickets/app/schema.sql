CREATE TABLE users (name text PRIMARY KEY, hash text NOT NULL);
CREATE TABLE carts (id serial PRIMARY KEY, owner text NOT NULL REFERENCES users, guest text, seats int, closed boolean NOT NULL DEFAULT false);
CREATE TABLE bookings (ref text PRIMARY KEY, cart int NOT NULL REFERENCES carts, seats int NOT NULL, issued boolean NOT NULL DEFAULT false);
CREATE INDEX ON bookings (cart);
CREATE TABLE tickets (ref text REFERENCES bookings, seat serial);
CREATE INDEX ON tickets (ref);
CREATE TABLE shows (id text PRIMARY KEY, title text NOT NULL, version int NOT NULL DEFAULT 1);
CREATE TABLE outbox (id serial PRIMARY KEY, message jsonb NOT NULL);
