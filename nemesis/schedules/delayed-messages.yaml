name: delayed-messages
summary: pause the leader; after a new leader is elected, deliver the old leader's delayed messages, one link at a time
quiet: { first: 2s, last: 2s }
every: 6s..8s
script:
  # Pause the leader while responses to it are in flight, and hold those responses back.
  - { fault: clog, from: leader, id: questions }
  - { after: 0ms..200ms, fault: clog, to: leader, drain: 100ms..500ms, id: answers }
  - { fault: pause, nodes: leader }
  - { heal: questions }
  # Resume it after a new leader has run for a while. The first messages that it receives are the outdated ones.
  - { until: new leader }
  - { after: 0ms..1s, fault: pause, nodes: follower, id: sleep }
  - { fault: clog, from: new-leader, to: old-leader, drain: 100ms..500ms, id: last-answers }
  - { heal: pause }
  - { after: 0ms..300ms, heal: answers }
  - { after: 0ms..300ms, heal: last-answers }
  - { after: 0ms..300ms, heal: sleep }
