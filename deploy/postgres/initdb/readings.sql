CREATE TABLE readings (
  time   timestamptz NOT NULL,
  device text        NOT NULL,
  seq    bigint,
  temp   double precision
);
