from celery import Celery
from jobs import record, serve

app = Celery("tasks", broker="amqp://rabbitmq")
app.conf.update(
    broker_connection_max_retries=None,
    broker_transport_options={"confirm_publish": True},
    task_acks_late=True,
    task_acks_on_failure_or_timeout=False,
    task_publish_retry_policy={"max_retries": None, "interval_start": 0, "interval_step": 0.2, "interval_max": 1},
    task_reject_on_worker_lost=True,
    worker_cancel_long_running_tasks_on_connection_loss=True,
)


@app.task(name="work", autoretry_for=(OSError,), max_retries=None, default_retry_delay=1)
def work(ref):
    record(ref)


def job(ref):
    return work.si(ref).set(task_id=ref)


if __name__ == "__main__":
    serve(
        now=lambda ref: job(ref).delay(),
        later=lambda ref: job(ref).apply_async(countdown=1),
        chain=lambda ref: (job(f"{ref}-first") | job(ref)).delay(),
    )
