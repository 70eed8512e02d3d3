# Table features from the pages of the Hive, Iceberg and Delta Lake connectors in Trino's manual. Each runs in a new schema.
#
# A step is a statement, or one of:
#   sql, rows    the exact result
#   sql, shows   a part of the result, as JSON
#   sql, fails   a part of the error
#   keep         a query whose text replaces @kept in later steps
#   file, text   a file that another program writes to @folder, the schema's location
#   deleted      a file that must be gone from there
# `session` sets a session property of the catalog.
# `limits` has the error of each metastore that lacks the feature. `untested` says why a metastore cannot be tested.

schema:
  - name: long views
    connectors: [hive, iceberg, delta]
    limits: {standalone: A truncation error was encountered}
    steps:
      - keep: SELECT array_join(sequence(10001, 15000), ',')
      - CREATE VIEW v AS SELECT 15000 IN (@kept) AS found
      - sql: SELECT * FROM v
        rows: [[true]]
  - name: create and drop
    connectors: [hive, iceberg, delta]
    steps:
      - CREATE TABLE t (id bigint, name varchar)
      - CREATE TABLE u (LIKE t)
      - DROP TABLE t
      - sql: SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = '@schema' ORDER BY 2
        rows: [[u, id], [u, name]]
      - DROP SCHEMA @schema CASCADE
      - sql: SHOW SCHEMAS LIKE '@schema'
        rows: []
  - name: hyphens in names
    connectors: [hive]
    limits: {standalone: &names is not a valid object name, postgresql: *names, mysql: *names}
    steps:
      - CREATE TABLE "a-b" (id integer)
      - sql: SHOW TABLES
        rows: [[a-b]]
  - name: replace a table
    connectors: [iceberg, delta]
    steps:
      - CREATE TABLE t (id bigint, name varchar, day date)
      - CREATE OR REPLACE TABLE t AS SELECT true AS flag
      - sql: SELECT * FROM t
        rows: [[true]]
  - name: orphan files beside another table
    connectors: [iceberg]
    session: remove_orphan_files_min_retention=0s
    steps:
      - CREATE TABLE t WITH (location = '@folder/t') AS SELECT 1 AS id
      - file: t/data/orphan.parquet
        text: left by a failed write
      - CREATE TABLE u WITH (location = '@folder/t/u') AS SELECT 2 AS id
      - ALTER TABLE t EXECUTE remove_orphan_files(retention_threshold => '0s')
      - deleted: t/data/orphan.parquet
      - sql: SELECT id FROM t UNION ALL SELECT id FROM u ORDER BY 1
        rows: [[1], [2]]
  - name: take another folder
    connectors: [iceberg, delta]
    steps:
      - CREATE TABLE t WITH (location = '@folder/t') AS SELECT 1 AS id
      - sql: CREATE OR REPLACE TABLE u WITH (location = '@folder/t') AS SELECT 2 AS id
        fails: location
      - sql: CREATE OR REPLACE TABLE u (name varchar) WITH (location = '@folder/t')
        fails: CREATE OR REPLACE
      - sql: SELECT * FROM t
        rows: [[1]]
  - name: inside another table
    connectors: [delta]
    steps:
      - CREATE TABLE t WITH (location = '@folder/t') AS SELECT 1 AS id
      - sql: CREATE TABLE u WITH (location = '@folder/t/a/u') AS SELECT 2 AS id
        fails: VACUUM would delete it
      - sql: CREATE SCHEMA @schema_inner WITH (location = '@folder/t')
        fails: VACUUM would delete it
      - CREATE OR REPLACE TABLE t WITH (location = '@folder/t') AS SELECT 3 AS id
  - name: inside a table of another catalog
    connectors: [hive, iceberg]
    steps:
      - {file: t/_delta_log/00000000000000000000.json, text: '{}'}
      - sql: CREATE SCHEMA @schema_inner WITH (location = '@folder/t/inner')
        fails: VACUUM would delete it
  - name: rename a table
    connectors: [iceberg]
    steps: &rename
      - CREATE TABLE t AS SELECT 1 AS id
      - ALTER TABLE t RENAME TO u
      - sql: SELECT * FROM u
        rows: [[1]]
      - sql: SHOW TABLES
        rows: [[u]]
  - name: rename a table
    connectors: [hive]
    limits: {glue: Table rename is not supported}
    steps: *rename
  - name: rename an external table
    connectors: [delta]
    steps:
      - CREATE TABLE t WITH (location = '@folder/t') AS SELECT 1 AS id
      - ALTER TABLE t RENAME TO u
      - sql: SELECT * FROM u
        rows: [[1]]
  - name: rename a managed table
    connectors: [delta]
    limits: {standalone: &managed Renaming managed tables is not allowed, postgresql: *managed, mysql: *managed}
    steps: *rename
  - name: rename a schema
    connectors: [hive]
    limits: {standalone: &schemas does not support renaming schemas, postgresql: *schemas, mysql: *schemas}
    untested: {glue: "moto accepts any new name."}
    steps:
      - ALTER SCHEMA @schema RENAME TO @schema_2
      - sql: SHOW SCHEMAS LIKE '@schema'
        rows: []
  - name: add and rename columns
    connectors: [hive]
    steps:
      - CREATE TABLE t WITH (format = 'RCBINARY') AS SELECT 1 AS id, 'a' AS name
      - ALTER TABLE t ADD COLUMN day date
      - ALTER TABLE t RENAME COLUMN name TO label
      - sql: SELECT id, label, day FROM t
        rows: [[1, a, null]]
      - sql: ALTER TABLE t DROP COLUMN label
        fails: would be misread
  - name: drop a middle column
    connectors: [iceberg]
    steps:
      - CREATE TABLE t WITH (format = 'PARQUET') AS SELECT 1 AS id, 'a' AS name, DATE '2026-01-02' AS day
      - ALTER TABLE t DROP COLUMN name
      - sql: SELECT * FROM t
        rows: [[1, "2026-01-02"]]
  - name: add, rename and widen columns
    connectors: [iceberg]
    steps:
      - CREATE TABLE t AS SELECT 1 AS id, 'a' AS name
      - ALTER TABLE t ADD COLUMN flag boolean FIRST
      - ALTER TABLE t RENAME COLUMN name TO label
      - ALTER TABLE t ALTER COLUMN id SET DATA TYPE bigint
      - sql: SELECT *, label, typeof(id) FROM t
        rows: [[null, 1, a, a, bigint]]
  - name: column mapping
    connectors: [delta]
    steps:
      - CREATE TABLE t WITH (column_mapping_mode = 'name') AS SELECT 1 AS id, 'a' AS name, true AS flag
      - ALTER TABLE t DROP COLUMN name
      - ALTER TABLE t RENAME COLUMN flag TO done
      - ALTER TABLE t ADD COLUMN day date
      - sql: SELECT *, done FROM t
        rows: [[1, true, null, true]]
  - name: nested fields
    connectors: [iceberg]
    steps:
      - CREATE TABLE t AS SELECT CAST(ROW(1, 'a') AS ROW(id integer, name varchar)) AS item
      - ALTER TABLE t ADD COLUMN item.day date
      - ALTER TABLE t DROP COLUMN item.id
      - sql: SELECT t.item.* FROM t
        rows: [[a, null]]
  - name: optional columns
    connectors: [iceberg, delta]
    steps:
      - CREATE TABLE t (id integer NOT NULL)
      - ALTER TABLE t ALTER COLUMN id DROP NOT NULL
      - sql: SELECT is_nullable FROM information_schema.columns WHERE table_schema = '@schema'
        rows: [["YES"]]
  - name: wide types
    connectors: [hive, iceberg]
    steps:
      - keep: SELECT array_join(transform(sequence(1, 400), n -> format('field_%s integer', n)), ', ')
      - CREATE TABLE t (item ROW(@kept))
      - sql: DESCRIBE t
        shows: field_400
  - name: long column comments
    connectors: [hive]
    untested: {glue: "moto checks no lengths."}
    steps:
      - keep: SELECT rpad('', 4000, 'x')
      - CREATE TABLE t (id integer COMMENT '@kept.')
      - sql: DESCRIBE t
        shows: x.
  - name: long partition values
    connectors: [hive]
    steps:
      - CREATE TABLE t (id integer, part varchar) WITH (partitioned_by = ARRAY['part'])
      - INSERT INTO t VALUES (1, rpad('', 300, 'x'))
      - sql: SELECT id, length(part) FROM t
        rows: [[1, 300]]
  - name: partition values that differ in trailing spaces
    connectors: [hive]
    limits: {standalone: &padded Expecting a partition with name, mysql: *padded}
    steps:
      - CREATE TABLE t (id, part) WITH (partitioned_by = ARRAY['part']) AS VALUES (1, varchar 'us'), (2, 'US')
      - INSERT INTO t VALUES (3, 'us ')
      - sql: SELECT id FROM t WHERE part = 'us '
        rows: [[3]]
  - name: hyphens in the fields of a row
    connectors: [iceberg]
    limits: {standalone: &field "but '-' is found", postgresql: *field, mysql: *field}
    steps:
      - CREATE TABLE t AS SELECT 1 AS id, CAST(ROW(2) AS ROW("a-b" integer)) AS nested
      - sql: SELECT nested."a-b" FROM t
        rows: [[2]]
  - name: statistics of an empty partition with an array
    connectors: [hive]
    limits: {standalone: &array "unsupported type: array", postgresql: *array, mysql: *array}
    untested: {glue: "moto has no column statistics."}
    steps:
      - CREATE TABLE t (items array(bigint), part varchar) WITH (partitioned_by = ARRAY['part'])
      - CALL system.create_empty_partition('@schema', 't', ARRAY['part'], ARRAY['a'])
      - ANALYZE t
  - name: comments and names outside Latin-1
    connectors: [hive, iceberg, delta]
    steps:
      - CREATE TABLE t AS SELECT 1 AS "ilość"
      - COMMENT ON TABLE t IS '注文 📦'
      - COMMENT ON COLUMN t."ilość" IS 'число'
      - sql: DESCRIBE t
        rows: [[ilość, integer, "", число]]
      - sql: SELECT comment FROM system.metadata.table_comments WHERE catalog_name = '@catalog' AND schema_name = '@schema'
        rows: [[注文 📦]]
  - name: partition values
    connectors: [hive, iceberg, delta]
    steps:
      - CREATE TABLE t (id integer, part varchar) WITH (@partitioning = ARRAY['part'])
      - INSERT INTO t VALUES (1, 'a b'), (2, 'a+b/c=%'), (3, NULL)
      - sql: SELECT * FROM t ORDER BY 1
        rows: [[1, a b], [2, a+b/c=%], [3, null]]
      - DELETE FROM t WHERE part = 'a b'
      - sql: SELECT id FROM t WHERE part IS NOT NULL
        rows: [[2]]
  - name: partitions by time
    connectors: [hive]
    steps:
      - CREATE TABLE t WITH (partitioned_by = ARRAY['day', 'hour']) AS SELECT 1 AS id, DATE '2026-01-02' AS day, TIMESTAMP '2026-01-02 03:00:00.000' AS hour
      - sql: SELECT id, hour FROM t WHERE day = DATE '2026-01-02'
        rows: [[1, "2026-01-02 03:00:00.000"]]
      - ALTER TABLE t ADD COLUMN name varchar
      - sql: SELECT id, name FROM t
        rows: [[1, null]]
  - name: partition procedures
    connectors: [hive]
    steps:
      - {file: t/part=東京/rows, text: '1'}
      - {file: other/rows, text: '2'}
      - CREATE TABLE t (id integer, part varchar) WITH (format = 'TEXTFILE', external_location = '@folder/t', partitioned_by = ARRAY['part'])
      - CALL system.sync_partition_metadata('@schema', 't', 'FULL')
      - CALL system.register_partition('@schema', 't', ARRAY['part'], ARRAY['b'], '@folder/other')
      - sql: SELECT * FROM t ORDER BY 1
        rows: [[1, 東京], [2, b]]
      - sql: SELECT id FROM t WHERE part = '東京'
        rows: [[1]]
      - CALL system.unregister_partition('@schema', 't', ARRAY['part'], ARRAY['b'])
      - sql: SELECT * FROM "t$partitions"
        rows: [[東京]]
  - name: empty partitions
    connectors: [hive]
    steps:
      - CREATE TABLE t (id integer, part varchar) WITH (partitioned_by = ARRAY['part'])
      - CALL system.create_empty_partition('@schema', 't', ARRAY['part'], ARRAY['a'])
      - sql: SELECT * FROM "t$partitions"
        rows: [[a]]
  - name: partition evolution
    connectors: [iceberg]
    steps:
      - CREATE TABLE t WITH (partitioning = ARRAY['bucket(id, 4)']) AS SELECT 1 AS id, DATE '2026-01-02' AS day
      - ALTER TABLE t SET PROPERTIES partitioning = ARRAY['month(day)']
      - INSERT INTO t VALUES (2, DATE '2026-03-04')
      - sql: SELECT id, "$path" LIKE '%day_month=2026-03%' FROM t ORDER BY 1
        rows: [[1, false], [2, true]]
  - name: views
    connectors: [hive, iceberg, delta]
    steps:
      - CREATE VIEW v AS SELECT 1 AS id
      - CREATE OR REPLACE VIEW v AS SELECT 'ż' AS name
      - COMMENT ON VIEW v IS 'letters'
      - sql: SELECT * FROM v
        rows: [[ż]]
      - sql: SHOW CREATE VIEW v
        shows: COMMENT 'letters'
      - DROP VIEW v
      - sql: SHOW TABLES
        rows: []
  - name: rename a view
    connectors: [hive, iceberg]
    steps:
      - CREATE VIEW v AS SELECT 1 AS id
      - ALTER VIEW v RENAME TO w
      - sql: SELECT * FROM w
        rows: [[1]]
  - name: materialized views
    connectors: [iceberg]
    steps:
      - CREATE TABLE t AS SELECT 2 AS id
      - CREATE MATERIALIZED VIEW v AS SELECT sum(id) AS total FROM t
      - REFRESH MATERIALIZED VIEW v
      - ALTER MATERIALIZED VIEW v RENAME TO w
      - sql: SELECT * FROM w
        rows: [[2]]
      - sql: SELECT freshness FROM system.metadata.materialized_views WHERE catalog_name = '@catalog' AND schema_name = '@schema'
        rows: [[FRESH]]
      - INSERT INTO t VALUES 3
      - REFRESH MATERIALIZED VIEW w
      - sql: SELECT * FROM w
        rows: [[5]]
      - DROP MATERIALIZED VIEW w
  - name: statistics in the metastore
    connectors: [hive]
    untested: {glue: "moto has no column statistics."}
    steps:
      - CREATE TABLE t (id, part) WITH (partitioned_by = ARRAY['part']) AS VALUES (1, 'a'), (7, 'a')
      - CALL system.drop_stats('@schema', 't')
      - sql: SHOW STATS FOR t
        shows: '["id",null,null,null,null,null,null]'
      - ANALYZE t
      - sql: SHOW STATS FOR t
        shows: '["id",null,2.0,0.0,null,"1","7"]'
  - name: register a table
    connectors: [iceberg, delta]
    steps:
      - CREATE TABLE t WITH (location = '@folder/t') AS SELECT 1 AS id
      - CALL system.unregister_table('@schema', 't')
      - CALL system.register_table('@schema', 'u', '@folder/t')
      - sql: SELECT * FROM u
        rows: [[1]]
  - name: migrate to Iceberg
    connectors: [hive]
    steps:
      - CREATE TABLE t AS SELECT 1 AS id
      - keep: SELECT replace('@catalog', 'hive', 'iceberg')
      - CALL @kept.system.migrate('@schema', 't')
      - sql: SELECT * FROM @kept.@schema.t
        rows: [[1]]
  - name: Avro schema files
    connectors: [hive]
    steps:
      - {file: t.avsc, text: '{"type": "record", "name": "t", "fields": [{"name": "id", "type": ["null", "long"]}]}'}
      - CREATE TABLE t (id bigint) WITH (format = 'AVRO', avro_schema_url = '@folder/t.avsc')
      - INSERT INTO t VALUES 1
      - sql: SELECT * FROM t
        rows: [[1]]
      - DROP TABLE t
  - name: transactional tables
    connectors: [hive]
    limits:
      glue: Glue does not support ACID tables
      standalone: &acid must be stored using an ACID compliant format
      postgresql: *acid
      mysql: *acid
    steps:
      - CREATE TABLE t (id integer, name varchar) WITH (transactional = true)
      - INSERT INTO t VALUES (1, 'a'), (2, 'b')
      - UPDATE t SET name = 'c' WHERE id = 1
      - DELETE FROM t WHERE id = 2
      - sql: SELECT * FROM t
        rows: [[1, c]]

data:
  - name: a CASE whose operand is NULL
    connectors: [delta]
    steps:
      - CREATE TABLE t (x) AS VALUES NULL, 1
      - sql: SELECT CASE x WHEN x THEN 1 ELSE 2 END FROM t ORDER BY 1
        rows: [[1], [2]]
  - name: types
    connectors: [hive, iceberg, delta]
    steps:
      - CREATE TABLE t (a, b, c, d, e, f, g) AS VALUES (true, 1.25, 2.5e0, X'01', DATE '2026-01-02', ARRAY[1], MAP(ARRAY['k'], ARRAY[2]))
      - sql: SELECT * FROM t
        rows: [[true, "1.25", 2.5, AQ==, "2026-01-02", [1], {k: 2}]]
  - name: update, delete and merge
    connectors: [iceberg, delta]
    steps:
      - CREATE TABLE t (id, name) AS VALUES (1, 'a'), (2, 'b'), (3, 'c')
      - UPDATE t SET name = 'x' WHERE id = 1
      - DELETE FROM t WHERE id = 2
      - MERGE INTO t USING (VALUES 3, 4) AS s(id) ON t.id = s.id WHEN MATCHED THEN UPDATE SET name = 'm' WHEN NOT MATCHED THEN INSERT VALUES (s.id, 'i')
      - sql: SELECT * FROM t ORDER BY 1
        rows: [[1, x], [3, m], [4, i]]
  - name: drop and create again
    connectors: [hive, iceberg, delta]
    steps:
      - CREATE TABLE t AS SELECT 1 AS id
      - sql: SELECT * FROM t
        rows: [[1]]
      - DROP TABLE t
      - CREATE TABLE t AS SELECT TIMESTAMP '2026-01-02 03:04:05.678' AS time
      - sql: SELECT CAST(time AS timestamp(3)) FROM t
        rows: [["2026-01-02 03:04:05.678"]]
  - name: external files outlive a table
    connectors: [hive]
    steps:
      - {file: t/rows, text: '1'}
      - &external CREATE TABLE t (id integer) WITH (format = 'TEXTFILE', external_location = '@folder/t')
      - DROP TABLE t
      - *external
      - sql: SELECT * FROM t
        rows: [[1]]
  - name: truncate
    connectors: [iceberg, delta]
    steps:
      - CREATE TABLE t AS SELECT 1 AS id
      - sql: SELECT * FROM t
        rows: [[1]]
      - TRUNCATE TABLE t
      - sql: SELECT * FROM t
        rows: []
  - name: delete all rows
    connectors: [hive]
    steps:
      - CREATE TABLE t AS SELECT 1 AS id
      - sql: SELECT * FROM t
        rows: [[1]]
      - DELETE FROM t
      - INSERT INTO t VALUES 2
      - sql: SELECT * FROM t
        rows: [[2]]
  - name: overwrite a partition
    connectors: [hive]
    session: insert_existing_partitions_behavior=OVERWRITE
    steps:
      - CREATE TABLE t (id, part) WITH (partitioned_by = ARRAY['part']) AS VALUES (1, 'a b'), (2, 'c')
      - sql: SELECT sum(id) FROM t
        rows: [[3]]
      - INSERT INTO t VALUES (3, 'a b')
      - sql: SELECT * FROM t ORDER BY 1
        rows: [[2, c], [3, a b]]
  - name: sorted buckets
    connectors: [hive]
    steps:
      - CREATE TABLE t (id) WITH (bucketed_by = ARRAY['id'], bucket_count = 2, sorted_by = ARRAY['id']) AS VALUES 3, 2, 1
      - sql: SELECT id FROM t WHERE "$bucket" = 1
        rows: [[1], [3]]
  - name: sorted files
    connectors: [iceberg]
    steps:
      - CREATE TABLE t (id) WITH (sorted_by = ARRAY['id']) AS VALUES 3, 1, 2
      - sql: SELECT id FROM t
        rows: [[1], [2], [3]]
  - name: time travel and rollback
    connectors: [iceberg]
    steps:
      - CREATE TABLE t AS SELECT 1 AS id
      - keep: SELECT CAST(snapshot_id AS varchar) FROM "t$refs"
      - INSERT INTO t VALUES 2
      - sql: SELECT * FROM t FOR VERSION AS OF @kept
        rows: [[1]]
      - ALTER TABLE t EXECUTE rollback_to_snapshot(@kept)
      - sql: SELECT * FROM t
        rows: [[1]]
  - name: time travel and changes
    connectors: [delta]
    steps:
      - CREATE TABLE t WITH (change_data_feed_enabled = true, checkpoint_interval = 1) AS SELECT 1 AS id
      - UPDATE t SET id = 2
      - sql: SELECT * FROM t FOR VERSION AS OF 0
        rows: [[1]]
      - sql: SELECT id, _change_type FROM TABLE(system.table_changes('@schema', 't', 0)) ORDER BY 1
        rows: [[1, update_preimage], [2, update_postimage]]
  - name: deletion vectors
    connectors: [delta]
    steps:
      - sql: CREATE TABLE t (id) WITH (deletion_vectors_enabled = true) AS VALUES 1, 2
        fails: deletion vectors
      - file: u/_delta_log/00000000000000000000.json
        text: |
          {"protocol": {"minReaderVersion": 3, "minWriterVersion": 7, "readerFeatures": ["deletionVectors"], "writerFeatures": ["deletionVectors"]}}
          {"metaData": {"id": "1", "format": {"provider": "parquet", "options": {}}, "schemaString": "{\"type\": \"struct\", \"fields\": [{\"name\": \"id\", \"type\": \"long\", \"nullable\": true, \"metadata\": {}}]}", "partitionColumns": [], "configuration": {"delta.enableDeletionVectors": "true"}}}
      - CALL system.register_table('@schema', 'u', '@folder/u')
      - sql: SELECT count(*) FROM u
        rows: [[0]]
      - sql: INSERT INTO u VALUES 1
        fails: deletion vectors
      - sql: DELETE FROM u WHERE id = 1
        fails: deletion vectors
      - file: v/_delta_log/00000000000000000000.json
        text: |
          {"protocol": {"minReaderVersion": 3, "minWriterVersion": 7, "readerFeatures": ["deletionVectors"], "writerFeatures": ["deletionVectors"]}}
          {"metaData": {"id": "1", "format": {"provider": "parquet", "options": {}}, "schemaString": "{\"type\": \"struct\", \"fields\": [{\"name\": \"id\", \"type\": \"long\", \"nullable\": true, \"metadata\": {}}]}", "partitionColumns": [], "configuration": {}}}
      - CALL system.register_table('@schema', 'v', '@folder/v')
      - sql: SELECT id FROM v
        fails: can return deleted rows
  - name: statistics in files
    connectors: [iceberg, delta]
    steps:
      - CREATE TABLE t (id) AS VALUES 1, 7, 7
      - ANALYZE t
      - sql: SHOW STATS FOR t
        shows: '["id",null,2.0,0.0,null,"1","7"]'
  - name: optimize
    connectors: [hive]
    session: non_transactional_optimize_enabled=true
    steps:
      - CREATE TABLE t AS SELECT 1 AS id
      - INSERT INTO t VALUES 2
      - ALTER TABLE t EXECUTE optimize
      - sql: SELECT sum(id), count(DISTINCT "$path") FROM t
        rows: [[3, 1]]
  - name: optimize and expire snapshots
    connectors: [iceberg]
    session: expire_snapshots_min_retention=0s
    steps:
      - CREATE TABLE t AS SELECT 1 AS id
      - INSERT INTO t VALUES 2
      - ALTER TABLE t EXECUTE optimize
      - ALTER TABLE t EXECUTE optimize_manifests
      - ALTER TABLE t EXECUTE expire_snapshots(retention_threshold => '0s')
      - sql: SELECT sum(id), count(DISTINCT "$path"), (SELECT count(*) FROM "t$snapshots") FROM t
        rows: [[3, 1, 1]]
  - name: remove orphan files
    connectors: [iceberg]
    session: remove_orphan_files_min_retention=0s
    steps:
      - CREATE TABLE t WITH (location = '@folder/t') AS SELECT 1 AS id
      - {file: t/data/orphan, text: '2'}
      - sql: SELECT * FROM t
        rows: [[1]]
      - ALTER TABLE t EXECUTE remove_orphan_files(retention_threshold => '0s')
      - deleted: t/data/orphan
      - sql: SELECT * FROM t
        rows: [[1]]
  - name: optimize and vacuum
    connectors: [delta]
    session: vacuum_min_retention=0s
    steps:
      - CREATE TABLE t WITH (location = '@folder/t') AS SELECT 1 AS id
      - {file: t/orphan, text: '2'}
      - INSERT INTO t VALUES 2
      - ALTER TABLE t EXECUTE optimize
      - CALL system.vacuum('@schema', 't', '0s')
      - deleted: t/orphan
      - sql: SELECT sum(id), count(DISTINCT "$path") FROM t
        rows: [[3, 1]]
  - name: format ORC
    connectors: [hive, iceberg]
    steps:
      - CREATE TABLE t WITH (format = 'ORC') AS SELECT VARCHAR 'ż, a' AS name
      - sql: SELECT * FROM t
        rows: [["ż, a"]]
  - name: format PARQUET
    connectors: [hive, iceberg]
    steps:
      - CREATE TABLE t WITH (format = 'PARQUET') AS SELECT VARCHAR 'ż, a' AS name
      - sql: SELECT * FROM t
        rows: [["ż, a"]]
  - name: format AVRO
    connectors: [hive, iceberg]
    steps:
      - CREATE TABLE t WITH (format = 'AVRO') AS SELECT VARCHAR 'ż, a' AS name
      - sql: SELECT * FROM t
        rows: [["ż, a"]]
  - name: format CSV
    connectors: [hive]
    steps:
      - CREATE TABLE t WITH (format = 'CSV') AS SELECT VARCHAR 'ż, a' AS name
      - sql: SELECT * FROM t
        rows: [["ż, a"]]
  - name: format JSON
    connectors: [hive]
    steps:
      - CREATE TABLE t WITH (format = 'JSON') AS SELECT VARCHAR 'ż, a' AS name
      - sql: SELECT * FROM t
        rows: [["ż, a"]]
  - name: format OPENX_JSON
    connectors: [hive]
    steps:
      - CREATE TABLE t WITH (format = 'OPENX_JSON') AS SELECT VARCHAR 'ż, a' AS name
      - sql: SELECT * FROM t
        rows: [["ż, a"]]
  - name: format TEXTFILE
    connectors: [hive]
    steps:
      - CREATE TABLE t WITH (format = 'TEXTFILE') AS SELECT VARCHAR 'ż, a' AS name
      - sql: SELECT * FROM t
        rows: [["ż, a"]]
  - name: format SEQUENCEFILE
    connectors: [hive]
    steps:
      - CREATE TABLE t WITH (format = 'SEQUENCEFILE') AS SELECT VARCHAR 'ż, a' AS name
      - sql: SELECT * FROM t
        rows: [["ż, a"]]
  - name: format RCBINARY
    connectors: [hive]
    steps:
      - CREATE TABLE t WITH (format = 'RCBINARY') AS SELECT VARCHAR 'ż, a' AS name
      - sql: SELECT * FROM t
        rows: [["ż, a"]]
  - name: format RCTEXT
    connectors: [hive]
    steps:
      - CREATE TABLE t WITH (format = 'RCTEXT') AS SELECT VARCHAR 'ż, a' AS name
      - sql: SELECT * FROM t
        rows: [["ż, a"]]
