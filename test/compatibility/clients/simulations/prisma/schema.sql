CREATE TYPE "Mood" AS ENUM ('calm', 'busy');
CREATE TABLE "Account" (id text PRIMARY KEY, balance integer NOT NULL DEFAULT 0, "updatedAt" timestamp(3) NOT NULL);
CREATE TABLE "Payment" (
  id text PRIMARY KEY, token uuid NOT NULL, receipt text NOT NULL,
  "createdAt" timestamp(3) NOT NULL DEFAULT CURRENT_TIMESTAMP, "accountId" text NOT NULL REFERENCES "Account"
);
CREATE TABLE "Value" (
  id serial PRIMARY KEY, text text, flag boolean, big bigint, float double precision, decimal decimal(65, 30), money money,
  at timestamp(3), zoned timestamptz(3), day date, time time(3), json jsonb, bytes bytea, address inet, mood "Mood",
  texts text[], numbers integer[], bigs bigint[], decimals decimal(65, 30)[], times timestamp(3)[], jsons jsonb[],
  blobs bytea[], moods "Mood"[]
);
