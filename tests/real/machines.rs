//! Implements the simulator's `Machines` trait with real nodes. Commands are queued and executed in order by a thread.
//! A node that exits unexpectedly is reported to the simulator, like a failed EC2 status check.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::thread::JoinHandle;
use std::time::Duration;

use super::image::Image;
use super::machine::Machine;
use super::s3::Store;
use super::{memory, network};
use fake_aws::machines::{self, Launch, Machines};
use fake_aws::state::AccountRegion;
use fake_aws::{World, ingress};

/// Interval for checking the nodes and advancing the simulator.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

enum Order {
    Launch(Box<Launch>),
    Terminate(String),
    Attach { id: String, interface: String, address: String },
    Detach { id: String, interface: String },
    Move { address: String, from: String, to: String },
    AttachVolume { id: String, volume: String, device: String },
    DetachVolume { id: String, volume: String },
    CopyVolume { from: String, to: String },
    End,
}

/// Handle to the thread that manages all nodes.
pub struct Nodes {
    orders: Mutex<Sender<Order>>,
    thread: Mutex<Option<JoinHandle<()>>>,
    place: AccountRegion,
    objects: Arc<Store>,
    /// The MiB that all nodes may use, if their heaps are capped.
    memory: Option<u64>,
}

/// State of that thread.
struct Supervisor {
    base: PathBuf,
    image: Image,
    place: AccountRegion,
    simulator: Weak<World>,
    running: BTreeMap<String, Machine>,
}

impl Nodes {
    /// Starts the thread. Node folders are created in `base`.
    #[must_use]
    pub fn start(
        base: PathBuf,
        image: Image,
        objects: Arc<Store>,
        simulator: &Arc<World>,
        place: AccountRegion,
    ) -> Arc<Self> {
        let (orders, taken) = mpsc::channel();
        let (simulator, memory) = (Arc::downgrade(simulator), image.options.memory);
        let mut supervisor = Supervisor { base, image, place: place.clone(), simulator, running: BTreeMap::new() };
        let thread = std::thread::spawn(move || {
            loop {
                match taken.recv_timeout(POLL_INTERVAL) {
                    Ok(Order::End) | Err(RecvTimeoutError::Disconnected) => return,
                    Ok(order) => supervisor.execute(order),
                    Err(RecvTimeoutError::Timeout) => supervisor.poll(),
                }
                supervisor.follow_security_groups();
            }
        });
        Arc::new(Self { orders: Mutex::new(orders), thread: Mutex::new(Some(thread)), place, objects, memory })
    }

    fn enqueue(&self, order: Order) {
        // Fails only after the thread and its nodes have stopped.
        let _ = self.orders.lock().unwrap_or_else(PoisonError::into_inner).send(order);
    }

    /// Stops all nodes and waits for the thread.
    pub fn end(&self) {
        self.enqueue(Order::End);
        if let Some(thread) = self.thread.lock().unwrap_or_else(PoisonError::into_inner).take() {
            let _ = thread.join();
        }
    }
}

impl Supervisor {
    fn execute(&mut self, order: Order) {
        let done = match order {
            Order::Launch(launch) => Machine::launch(&launch, &self.base, &self.image).map(|machine| {
                self.running.insert(launch.id.clone(), machine);
            }),
            Order::Terminate(id) => {
                self.running.remove(&id);
                Ok(())
            }
            Order::Attach { id, interface, address } => {
                self.running.get_mut(&id).map_or(Ok(()), |machine| machine.attach_interface(&interface, &address))
            }
            Order::Detach { id, interface } => {
                self.running.get_mut(&id).map_or(Ok(()), |machine| machine.detach_interface(&interface))
            }
            Order::Move { address, from, to } => {
                let all: Vec<&str> = self.running.keys().map(String::as_str).collect();
                network::move_address(&address, self.running.contains_key(&from).then_some(from.as_str()), &to, &all)
            }
            Order::AttachVolume { id, volume, device } => {
                self.running.get_mut(&id).map_or(Ok(()), |machine| machine.attach_volume(&self.base, &volume, &device))
            }
            Order::DetachVolume { id, volume } => {
                self.running.get_mut(&id).map_or(Ok(()), |machine| machine.detach_volume(&volume))
            }
            Order::CopyVolume { from, to } => copy_volume(&self.base.join("volumes"), &from, &to),
            Order::End => Ok(()),
        };
        if let Err(error) = done {
            eprintln!("real nodes: {error:#}");
        }
    }

    fn follow_security_groups(&mut self) {
        let Some(simulator) = self.simulator.upgrade() else { return };
        let openings = |address: &str| simulator.with(|w| ingress::openings(w.region(&self.place), address));
        for machine in self.running.values_mut() {
            if let Err(error) = machine.follow_security_groups(&self.image.nft, openings) {
                eprintln!("real nodes: {error:#}");
            }
        }
    }

    fn poll(&mut self) {
        let Some(simulator) = self.simulator.upgrade() else { return };
        simulator.advance();
        simulator.evaluate_alarms();
        let ended: Vec<String> =
            self.running.iter_mut().filter_map(|(id, machine)| (!machine.runs()).then(|| id.clone())).collect();
        for id in ended {
            eprintln!("real nodes: {id} exited unexpectedly");
            self.running.remove(&id);
            simulator.with(|w| machines::lost(w, &self.place, &id));
        }
    }
}

/// Keeps owners and modes. A volume that was never attached has no files.
fn copy_volume(folder: &Path, from: &str, to: &str) -> anyhow::Result<()> {
    if folder.join(from).exists() {
        let status = Command::new("cp").args(["-a", from, to]).current_dir(folder).status()?;
        anyhow::ensure!(status.success(), "{from} was not copied to {to}");
    }
    Ok(())
}

impl Machines for Nodes {
    fn launch_problem(&self, place: &AccountRegion, groups: &[&str]) -> Option<String> {
        if *place != self.place {
            let region = &self.place.region;
            return Some(format!("Nodes run only in {region} here, so set the provider's region to {region}"));
        }
        memory::shortage(self.memory?, groups)
    }

    fn object(&self, bucket: &str, key: &str) -> Option<Vec<u8>> {
        self.objects.read(bucket, key)
    }

    fn launch(&self, launch: Launch) {
        self.enqueue(Order::Launch(Box::new(launch)));
    }

    fn terminate(&self, id: &str) {
        self.enqueue(Order::Terminate(id.to_owned()));
    }

    fn attach_interface(&self, id: &str, interface: &str, address: &str) {
        let (id, interface, address) = (id.to_owned(), interface.to_owned(), address.to_owned());
        self.enqueue(Order::Attach { id, interface, address });
    }

    fn detach_interface(&self, id: &str, interface: &str) {
        self.enqueue(Order::Detach { id: id.to_owned(), interface: interface.to_owned() });
    }

    fn move_address(&self, address: &str, from: &str, to: &str) {
        self.enqueue(Order::Move { address: address.to_owned(), from: from.to_owned(), to: to.to_owned() });
    }

    fn attach_volume(&self, id: &str, volume: &str, device: &str) {
        let (id, volume, device) = (id.to_owned(), volume.to_owned(), device.to_owned());
        self.enqueue(Order::AttachVolume { id, volume, device });
    }

    fn copy_volume(&self, from: &str, to: &str) {
        self.enqueue(Order::CopyVolume { from: from.to_owned(), to: to.to_owned() });
    }

    fn detach_volume(&self, id: &str, volume: &str) {
        self.enqueue(Order::DetachVolume { id: id.to_owned(), volume: volume.to_owned() });
    }
}
