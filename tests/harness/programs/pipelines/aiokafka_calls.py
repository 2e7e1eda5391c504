"""aiokafka: its admin client, every codec, and reads by offset and time."""
import asyncio
import json
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka.admin import AIOKafkaAdminClient, NewPartitions, NewTopic, RecordsToDelete
from aiokafka.admin.config_resource import ConfigResource, ConfigResourceType

bootstrap, NAME = sys.argv[1:3]
first = TopicPartition(NAME, 0)


async def step(name, call):
    try:
        result = await call
    except Exception as error:  # noqa: BLE001
        result = ['exception', type(error).__name__]
    print('STEP', name, json.dumps(result, default=lambda each: each.to_object()), sep='\t', flush=True)


async def write(codec):
    async with AIOKafkaProducer(bootstrap_servers=bootstrap, compression_type=codec, enable_idempotence=True) as producer:
        sent = [await producer.send(NAME, b'%d' % at * 50, None, 0, 1700000000000 + at, [('at', b'')]) for at in range(3)]
        return await asyncio.gather(*sent)


async def read(consumer, count):
    consumer.assign([first])
    records = [await consumer.getone() for _ in range(count)]
    return [[each.offset, each.timestamp, each.timestamp_type, each.value.decode(), repr(each.headers)] for each in records]


async def values(call):
    return list((await call).values())


async def own_configs(admin):
    [response] = await admin.describe_configs([ConfigResource(ConfigResourceType.TOPIC, NAME, {'retention.ms': None})], True)
    return response


async def main():
    admin = AIOKafkaAdminClient(bootstrap_servers=bootstrap)
    await admin.start()
    await step('create', admin.create_topics([NewTopic(NAME, 1, 1, topic_configs={'retention.ms': '-1'})]))
    for topic in [NewTopic(NAME, 1, 1), NewTopic('no name', 1, 1), NewTopic('wide', 1, 9), NewTopic('odd', 1, 1, topic_configs={'a': 'b'})]:
        await step(f'create {topic.name}, which is rejected', admin.create_topics([topic]))
    for codec in [None, 'gzip', 'snappy', 'lz4', 'zstd']:
        await step(f'write with {codec}', write(codec))
    await step('describe', admin.describe_topics([NAME]))
    await step('configs', own_configs(admin))
    await step('alter configs', admin.alter_configs([ConfigResource(ConfigResourceType.TOPIC, NAME, {'retention.ms': 'long'})]))
    await step('more partitions', admin.create_partitions({NAME: NewPartitions(3)}))
    await step('fewer partitions', admin.create_partitions({NAME: NewPartitions(2)}))
    async with AIOKafkaConsumer(bootstrap_servers=bootstrap, group_id=NAME, auto_offset_reset='earliest') as consumer:
        await step('read', read(consumer, 15))
        await step('by time', values(consumer.offsets_for_times({first: 1700000000002})))
        await step('commit', consumer.commit({first: (7, 'note')}))
        await step('committed', values(admin.list_consumer_group_offsets(NAME)))
        await step('delete records', values(admin.delete_records({first: RecordsToDelete(4)})))
        await step('first offset', values(consumer.beginning_offsets([first])))
    for group in [NAME, 'none']:
        await step(f'the group {group}', admin.describe_consumer_groups([group]))
    await step('delete', admin.delete_topics([NAME]))
    await admin.close()


asyncio.run(main())
