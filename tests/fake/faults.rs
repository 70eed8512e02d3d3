//! Faults that tests inject into calls, resources and nodes.

use super::error::ApiError;

/// The effect of a fault on a call.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// The service's throttling error.
    Throttle,
    /// An error with this status, code and message.
    Error(ApiError),
    /// The connection breaks before the call has an effect.
    ResetBefore,
    /// The call takes effect, then the connection breaks: the reply is lost.
    LostReply,
    /// The call has no effect and no reply: the connection stays open. See [`super::World::until_held`].
    HoldBefore,
    /// The call takes effect and has no reply: the connection stays open.
    HoldAfter,
    /// The reply comes this many real milliseconds late.
    Delay(u64),
    /// `ExpiredToken`, status 403.
    ExpiredToken,
}

impl Effect {
    /// Returns the error of a caller without the permission.
    #[must_use]
    pub fn denied() -> Self {
        Self::Error(ApiError::new(403, "AccessDenied", "User is not authorized to perform this action"))
    }
}

/// A fault injected into matching calls.
#[derive(Clone, Debug)]
pub struct Fault {
    /// Service, for example `cloudformation`; empty for any.
    pub service: String,
    /// Action, for example `CreateStack`; empty for any.
    pub action: String,
    /// Number of matching calls to let through first.
    pub skip: u32,
    /// Number of calls to affect after that.
    pub times: u32,
    pub effect: Effect,
}

/// The phase in which an injected resource failure occurs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    Create,
    Update,
    /// A rollback restores the resource.
    Restore,
    Delete,
}

/// An injected resource failure.
#[derive(Clone, Debug)]
pub struct ResourceFault {
    /// Logical id or type name, for example `Workers` or `AWS::IAM::Role`.
    pub resource: String,
    pub phase: Phase,
    /// The reason that the event carries.
    pub reason: String,
    /// Number of times to fail.
    pub times: u32,
}

/// Boot behavior of a launched node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum NodeFate {
    /// Boots and signals SUCCESS.
    #[default]
    Healthy,
    /// Boots and never signals.
    Silent,
    /// Signals FAILURE.
    Fails,
}

/// All injected faults, with their remaining counts.
#[derive(Clone, Debug, Default)]
pub struct Faults {
    pub calls: Vec<Fault>,
    pub resources: Vec<ResourceFault>,
    /// The group's logical id (or `*`), the boot behavior, and the number of launches that it applies to.
    pub nodes: Vec<(String, NodeFate, u32)>,
    /// The group's logical id (or `*`), the error message, and the number of launches to fail.
    pub launches: Vec<(String, String, u32)>,
    /// Instance types that zones lack capacity for.
    pub no_capacity: Vec<String>,
}

impl Faults {
    /// Consumes and returns the effect injected for this call, if any.
    pub fn strike(&mut self, service: &str, action: &str) -> Option<Effect> {
        let hit = self.calls.iter_mut().find(|f| {
            (f.service.is_empty() || f.service == service)
                && (f.action.is_empty() || f.action == action)
                && (f.skip > 0 || f.times > 0)
        })?;
        if hit.skip > 0 {
            hit.skip -= 1;
            return None;
        }
        hit.times -= 1;
        Some(hit.effect.clone())
    }

    /// Consumes and returns the failure reason injected for this resource, if any.
    pub fn resource(&mut self, logical: &str, kind: &str, phase: Phase) -> Option<String> {
        let hit = self
            .resources
            .iter_mut()
            .find(|f| (f.resource == logical || f.resource == kind) && f.phase == phase && f.times > 0)?;
        hit.times -= 1;
        Some(hit.reason.clone())
    }

    /// Consumes and returns the boot behavior of this group's next node.
    pub fn node(&mut self, logical: &str) -> NodeFate {
        let hit = self.nodes.iter_mut().find(|(id, _, n)| (id == logical || id == "*") && *n > 0);
        hit.map_or(NodeFate::Healthy, |hit| {
            hit.2 -= 1;
            hit.1
        })
    }

    /// Consumes and returns the error message injected for this group's next launch, if any.
    pub fn launch(&mut self, logical: &str) -> Option<String> {
        let hit = self.launches.iter_mut().find(|(id, _, n)| (id == logical || id == "*") && *n > 0)?;
        hit.2 -= 1;
        Some(hit.1.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fault_honours_skip_and_times() {
        let mut faults = Faults::default();
        faults.calls.push(Fault {
            service: "cloudformation".into(),
            action: "CreateStack".into(),
            skip: 1,
            times: 2,
            effect: Effect::Throttle,
        });
        let struck: Vec<bool> = (0..4).map(|_| faults.strike("cloudformation", "CreateStack").is_some()).collect();
        assert_eq!(struck, [false, true, true, false]);
        assert!(faults.strike("ec2", "CreateStack").is_none());
    }
}
