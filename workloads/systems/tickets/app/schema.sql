CREATE TABLE bookings (ref text PRIMARY KEY, seats int NOT NULL, issued boolean NOT NULL DEFAULT false);
CREATE TABLE tickets (ref text REFERENCES bookings, seat serial);
CREATE INDEX ON tickets (ref);
CREATE TABLE shows (id text PRIMARY KEY, title text NOT NULL, version int NOT NULL DEFAULT 1);
CREATE TABLE outbox (id serial PRIMARY KEY, message jsonb NOT NULL);
