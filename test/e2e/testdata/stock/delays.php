<?php
// Symfony Messenger: `php delays.php worker` handles messages, and `php delays.php sender` sends each with a delay of one second.

require 'Symfony/Component/Messenger/autoload.php';
require 'Symfony/Component/Messenger/Bridge/Amqp/autoload.php';

use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransportFactory;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Handler\HandlersLocator;
use Symfony\Component\Messenger\MessageBus;
use Symfony\Component\Messenger\Middleware\HandleMessageMiddleware;
use Symfony\Component\Messenger\Stamp\DelayStamp;
use Symfony\Component\Messenger\Transport\Serialization\PhpSerializer;
use Symfony\Component\Messenger\Worker;

final class Reminder
{
    public function __construct(public string $id)
    {
    }
}

function now(): int
{
    return (int) (microtime(true) * 1000);
}

function report(string $what, string $id): void
{
    printf("%s %s %d\n", $what, $id, now());
}

$transport = (new AmqpTransportFactory())->createTransport(getenv('AMQP_URL').'/messages?confirm_timeout=10', [], new PhpSerializer());
if ('worker' === $argv[1]) {
    $handlers = new HandlersLocator([Reminder::class => [fn (Reminder $reminder) => report('received', $reminder->id)]]);
    (new Worker(['async' => $transport], new MessageBus([new HandleMessageMiddleware($handlers)])))->run();
    exit;
}
for (;; usleep(300000)) {
    $id = $argv[2].'#'.now();
    $transport->send(new Envelope(new Reminder($id), [new DelayStamp(1000)]));
    report('sent', $id);
}
