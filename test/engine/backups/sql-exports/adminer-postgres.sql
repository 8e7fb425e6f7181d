-- Adminer 4.8.1 PostgreSQL 15.18 (Debian 15.18-0+deb12u1) dump

\connect "harbour";

DROP TABLE IF EXISTS "lamps";
DROP SEQUENCE IF EXISTS lamps_id_seq;
CREATE SEQUENCE lamps_id_seq INCREMENT 1 MINVALUE 1 MAXVALUE 2147483647 START 2 CACHE 1;

CREATE TABLE "public"."lamps" (
    "id" integer DEFAULT nextval('lamps_id_seq') NOT NULL,
    "name" text,
    CONSTRAINT "lamps_pkey" PRIMARY KEY ("id")
) WITH (oids = false);

INSERT INTO "lamps" ("id", "name") VALUES
(1,	'a'),
(2,	'b
c');

-- 2026-12-26 11:44:13.924624+00
