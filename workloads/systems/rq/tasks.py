import sys
from datetime import timedelta

from jobs import record, serve
from redis import Redis
from rq import Queue, Retry, Worker


class ShortLockQueue(Queue):
    """A worker that dies during maintenance would suspend it for 15 minutes, which is longer than a run."""

    def acquire_maintenance_lock(self):
        return self.connection.set(self.registry_cleaning_key, 1, nx=True, ex=10)


# RQ dequeues reliably only if a worker has a single queue.
queue = ShortLockQueue(connection=Redis("redis", socket_timeout=5))
retry = Retry(max=1000, interval=1)

if sys.argv[1] == "worker":
    worker = Worker([queue], connection=queue.connection, maintenance_interval=5, worker_ttl=20, job_monitoring_interval=5)
    worker.work(with_scheduler=True)
else:
    serve(
        now=lambda ref: queue.enqueue(record, ref, job_id=ref, retry=retry),
        later=lambda ref: queue.enqueue_in(timedelta(seconds=1), record, ref, job_id=ref, retry=retry),
        chain=lambda ref: queue.enqueue(
            record, ref, job_id=ref, retry=retry, depends_on=queue.enqueue(record, f"{ref}-first", job_id=f"{ref}-first", retry=retry)
        ),
    )
