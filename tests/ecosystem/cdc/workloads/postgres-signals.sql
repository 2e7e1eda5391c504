-- Signals through Kafka.
CREATE TABLE signals (id varchar(64) PRIMARY KEY, type varchar(32) NOT NULL, data varchar(2048));
CREATE TABLE people (id int PRIMARY KEY, name text);
INSERT INTO people VALUES (1, 'Ann'), (2, 'Bo'), (3, 'Cy'), (4, 'Di'), (5, 'Ed');
-- signal told {"type": "log", "data": {"message": "The topic exists"}}
-- connector told signal.enabled.channels=source,kafka signal.kafka.topic=told-signal signal.kafka.bootstrap.servers=BROKER signal.poll.interval.ms=100 signal.data.collection=public.signals incremental.snapshot.chunk.size=2 snapshot.include.collection.list=public.marks
-- signal told {"type": "execute-snapshot", "data": {"data-collections": ["public.people"], "type": "INCREMENTAL"}}
-- until told.public.people 5
-- wait
-- signal told {"type": "unknown", "data": {}}
-- signal told {"type": "execute-snapshot", "data": {"data-collections": ["public.peo.*"], "additional-conditions": [{"data-collection": "public.people", "filter": "id > 3"}]}}
-- until told.public.people 7
-- wait
-- signal told {"type": "execute-snapshot", "data": {"data-collections": ["public.people"], "type": "blocking"}}
-- until told.public.people 12
UPDATE people SET name = 'Al' WHERE id = 1;
-- wait
