"""What needs the example shop, or RabbitMQ."""
