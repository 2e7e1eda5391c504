// keys BOOTSTRAP TOPIC: writes each line of the input as a key, with sarama's default partitioner.
package main

import (
	"bufio"
	"log"
	"os"
	"strings"

	"github.com/IBM/sarama"
)

func main() {
	producer, err := sarama.NewSyncProducer(strings.Split(os.Args[1], ","), nil)
	if err != nil {
		log.Fatal(err)
	}
	var messages []*sarama.ProducerMessage
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		messages = append(messages, &sarama.ProducerMessage{Topic: os.Args[2], Key: sarama.StringEncoder(lines.Text())})
	}
	if err := producer.SendMessages(messages); err != nil {
		log.Fatal(err)
	}
}
