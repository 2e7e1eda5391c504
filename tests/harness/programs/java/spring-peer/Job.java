import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Scanner;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.BackOff;
import org.springframework.kafka.annotation.DltHandler;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.requestreply.ReplyingKafkaTemplate;
import org.springframework.kafka.support.KafkaHeaders;
import org.springframework.kafka.support.TopicPartitionOffset;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** A Spring service beside @samsa/listeners: see tests/ecosystem/nestjs/spring.ts. It prints what it receives in lines that begin with "> ". */
@Configuration
@EnableKafka
public class Job {
    static Map<String, Object> config;

    public static class Listener {
        /** Only "spring" fails in the first topic. Every record fails in a retry topic. */
        @RetryableTopic(attempts = "3", backOff = @BackOff(delay = 1500, multiplier = 2), autoCreateTopics = "false")
        @KafkaListener(topics = "orders", groupId = "spring")
        public void order(ConsumerRecord<String, String> record, @Header(name = "retry_topic-attempts", required = false) Integer attempt) {
            if (attempt == null && !record.value().equals("spring")) return;
            System.out.println("> order " + record.value() + " " + record.topic() + " " + attempt + " " + System.currentTimeMillis());
            throw new IllegalStateException("fails");
        }

        @DltHandler
        public void deadLetter(ConsumerRecord<String, String> record, @Header(KafkaHeaders.ORIGINAL_TOPIC) String topic) {
            var offset = ByteBuffer.wrap(record.headers().headers(KafkaHeaders.ORIGINAL_OFFSET).iterator().next().value()).getLong();
            System.out.println("> dead " + record.value() + " " + offset);
        }

        @RetryableTopic(attempts = "3", backOff = @BackOff(delay = 1), autoCreateTopics = "false")
        @KafkaListener(topics = "spring-retried", groupId = "spring-retried")
        public void retried(String text) {
            throw new IllegalStateException("fails");
        }

        @KafkaListener(topics = "spring-once", groupId = "spring-once")
        public void once(String text) {
            throw new IllegalStateException("fails");
        }

        @KafkaListener(topics = "to-spring", groupId = "spring-server")
        @SendTo
        public String upperCase(String text) {
            return text.toUpperCase();
        }

        /** Spring's listeners have no setting for the names of the other two headers. */
        @KafkaListener(topics = "renamed-to-spring", groupId = "spring-renamed", containerFactory = "renamedFactory")
        @SendTo("!{source.headers['to']}")
        public String renamed(String text) {
            return text.toUpperCase();
        }
    }

    static DefaultKafkaProducerFactory<String, String> producers() {
        return new DefaultKafkaProducerFactory<>(config, new StringSerializer(), new StringSerializer());
    }

    static DefaultKafkaConsumerFactory<String, String> consumers() {
        return new DefaultKafkaConsumerFactory<>(config, new StringDeserializer(), new StringDeserializer());
    }

    @Bean
    KafkaTemplate<String, String> kafkaTemplate() {
        return new KafkaTemplate<>(producers());
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(consumers());
        factory.setReplyTemplate(kafkaTemplate());
        factory.setCommonErrorHandler(new DefaultErrorHandler(new DeadLetterPublishingRecoverer(kafkaTemplate())));
        return factory;
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> renamedFactory() {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(consumers());
        factory.setReplyTemplate(kafkaTemplate());
        factory.setCorrelationHeaderName("request");
        return factory;
    }

    public static void main(String[] args) throws Exception {
        config = Map.of("bootstrap.servers", args[0], "auto.offset.reset", "earliest");
        new AnnotationConfigApplicationContext(Job.class, ThreadPoolTaskScheduler.class, Listener.class);
        var replies = new ContainerProperties(new TopicPartitionOffset("spring-replies", 2, 0L));
        replies.setGroupId("spring-caller");
        var caller = new ReplyingKafkaTemplate<>(producers(), new KafkaMessageListenerContainer<>(consumers(), replies));
        caller.start();
        var reply = caller.sendAndReceive(new ProducerRecord<String, String>("to-samsa", "from spring"), Duration.ofMinutes(2)).get();
        var ofNest = caller.sendAndReceive(new ProducerRecord<String, String>("to-nest", "tea"), Duration.ofMinutes(2)).get();
        caller.setCorrelationHeaderName("request");
        caller.setReplyTopicHeaderName("to");
        caller.setReplyPartitionHeaderName("at");
        var renamed = caller.sendAndReceive(new ProducerRecord<String, String>("renamed-to-samsa", "renamed"), Duration.ofMinutes(2)).get();
        var renamedOfNest = caller.sendAndReceive(new ProducerRecord<String, String>("to-nest", "tea"), Duration.ofMinutes(2)).get();
        System.out.println("> reply " + String.join(" ", reply.value(), ofNest.value(), renamed.value(), renamedOfNest.value()));
        new Scanner(System.in).hasNext();
        System.exit(0);
    }
}
